// Package sets has the rules for sets whose elements are removed, and perhaps added again. Package weak turns them
// into the checkers of its claims.
//
// # Conflicts
//
// An update is an add or a remove. Replicated sets resolve a conflict between the two in different ways: the add wins,
// the remove wins, or the later timestamp does (Shapiro et al., "A comprehensive study of convergent and commutative
// replicated data types", 2011). All agree that an update replaces the updates that it has seen, and the rules here
// require only that. Real time alone does not show what an update has seen: a remove at a node that has not yet received
// an add may leave the element in the set, however late it comes.
//
// Each element is checked separately. The sources of a read that lists it are its adds that did not fail, and were called
// before the read returned. The sources of a read that lacks it are such removes, and the initial state. An update has
// seen the earlier acknowledged updates of its session, and the source of an earlier read of its session if that read
// had only one. [Assumptions] extend this for the claims that imply more. An update of unknown outcome replaces
// nothing. It can be a source at any later time, but takes effect only once.
//
// A read must lack an element if each add among its sources was seen by a remove that is due. It must list the element
// if one add that is due has seen every remove among its sources. The claim decides which updates are due:
//
//	read-your-writes   those of the read's session
//	no-stale-read      those that returned before the read was called
//	bounded-staleness  those that returned more than the bound before that
//	no-resurrection    the removes that had returned, and whose result some read had shown
//	no-lost-write      all acknowledged ones, at the end of the run
//	no-lost-element    the acknowledged adds, at the end of the run
//
// monotonic-reads counts instead: whatever the conflicts, an element appears to a session at most once for each add, and
// disappears at most once for each remove. add-wins requires the adds that no remove can have seen; see [UnseenAdds].
//
// The rules do not search among several sources, so they find more in elements that few clients change. A check takes
// time proportional to the reads of a key times its elements, plus the square of one element's updates.
package sets
