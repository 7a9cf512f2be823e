// Package system checks claims about the system rather than about values: that it answers
// ([AvailableWith], [ServesBySideWith], [ProgressesWith]), recovers ([RecoversWith]), converges
// ([CheckConverges]) and does not crash ([CheckNoCrash]). [TestedWith] checks whether the run did
// enough to support any verdict.
//
// # Recovery
//
// The bound of recovers starts with the recovery phase, when every fault is healed and every restarted
// node is ready. The time for which a slow disk's sync may still block calls is added. The phase
// continues until every node has served every kind of operation or the bound has passed.
//
// The claim is broken only if calls fail up to the bound, so a history whose clients stop earlier is
// unknown. A violation needs at least three failed calls of one kind at one node. If calls also fail
// at the recovered nodes, as they do under contention, it needs enough that chance would produce them
// once in 10⁹ times.
//
// # Progress
//
// progresses examines every interval in which no fault begins or ends and no more nodes are faulty
// than the setting survives. A node outside the largest connected group is faulty, and so are both
// ends of a cut link inside that group. The system is stuck if all reads or all writes, at one healthy
// node or on one key, fail for three operation timeouts and in at least four calls.
//
// A system may need to elect a leader first, so an outage is a violation only if it also exceeds the
// recovery bound, less one timeout at each end. A shorter outage is accepted if service resumes, and
// makes the claim unknown if the interval ends first. If such calls fail occasionally throughout the
// interval, the same 10⁻⁹ threshold applies: five consecutive failures if one call in a hundred fails,
// and ten if one in eight does. With fewer, the claim is unknown. An interval shorter than four
// timeouts decides nothing, because the last of the calls could not have timed out.
package system
