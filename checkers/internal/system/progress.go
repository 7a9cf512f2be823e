package system

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ProgressOptions say when a system is stuck.
type ProgressOptions struct {
	// Survives is with how many faulty nodes the others have to serve.
	Survives int
	// Within is for how long every call may fail; three times the clients' time limit when zero.
	Within time.Duration
	// Recovery is how long the system may take to serve again after a change, such as the loss of
	// its leader. An outage that is longer than Within and shorter than Recovery is no violation.
	Recovery time.Duration
}

// stuckCalls is how many calls in a row have to fail at least.
const stuckCalls = 4

// within is for how long every call may fail, given the clients' time limit.
func (o ProgressOptions) within(timeout time.Duration) time.Duration {
	return cmp.Or(o.Within, 3*timeout)
}

// limit is the length of an outage that is a violation. It is measured between the first and the last
// failed call, so the outage may be longer by a timeout at each end.
func (o ProgressOptions) limit(timeout time.Duration) time.Duration {
	return max(o.within(timeout), o.Recovery-2*timeout)
}

// Stillness is for how long faults have to stand still for either verdict, given the clients' time limit:
// the bound, and the time in which the last call within it can time out.
func (o ProgressOptions) Stillness(timeout time.Duration) time.Duration {
	return o.limit(timeout) + timeout
}

// ProgressesWith judges liveness under partial synchrony: progress is due whenever the world stands
// still for long enough (Dwork, Lynch and Stockmeyer, JACM 1988). In each stretch in which no
// fault begins or ends and few enough nodes are faulty, it looks at the calls to the healthy nodes.
// The system is stuck if all reads, or all writes, at one node or of one key fail for as long as
// the bound. Where such calls fail now and then all over, as under contention, it takes so many
// that chance does not explain them; with fewer the claim is unknown. So it is where a stretch
// ends on an outage that is one call short. A stretch counts only if calls that hang could have
// timed out in it for as long as the bound, and a run with faults holds only if one under faults does.
//
// It takes one pass over the history for each such stretch.
func ProgressesWith(opts ProgressOptions) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		res, fit := view.Answer(verdict.Progresses, in.History)
		if !fit {
			return res
		}
		if in.Account == nil || in.Account.OpTimeout == 0 {
			res.Code, res.Reason = code.Unsuitable, "the operation timeout is not known"
			return res
		}
		p := progress{h: in.History, timeout: int64(in.Account.OpTimeout), bound: int64(opts.within(in.Account.OpTimeout)), limit: int64(opts.limit(in.Account.OpTimeout))}
		p.overloads = overloadsOf(in)
		for _, s := range stretches(in, p.bound) {
			if len(s.faulty) <= opts.Survives {
				p.judge(s)
			}
		}
		switch impatient := impatience(in); {
		case p.stuck > 0 && impatient != "":
			res.Code, res.Reason = code.ShortTimeout, impatient
		case p.stuck > 0:
			res.Verdict, res.Checked, res.Violations = verdict.Broken, p.calls, p.stuck
			p.tell(&res)
		case p.delayed != nil:
			p.first, res.Checked = p.delayed, p.calls
			p.tell(&res)
			return overloaded(p.h, res, p.overload)
		case p.doubt != "":
			res.Checked, res.Code, res.Reason = p.calls, code.NoEvidence, p.doubt
		case p.calls == 0, p.frozen == 0 && len(p.h.Faults) > 0:
			res.Code, res.Reason = code.NoEvidence, fmt.Sprintf("clients were never active for %s while tolerated faults remained unchanged: use --freeze and a long enough run",
				view.Span(p.bound+p.timeout))
		default:
			res.Verdict, res.Checked = verdict.Held, p.calls
			res.Reason = fmt.Sprintf("no healthy node or key stalled for %s, in %s; faults remained unchanged for %s", view.Span(p.limit), textfmt.Plural(p.calls, "call"), view.Span(p.frozen))
		}
		return res
	}
}

type progress struct {
	h       *history.History
	timeout int64 // of a call
	bound   int64 // of an outage that is noticed
	limit   int64 // of one that is a violation
	calls   int   // that were judged
	frozen  int64 // for how long that was under faults
	stuck   int   // outages that reached the bound, and not by chance
	first   *outage
	doubt   string // of the first that may have reached it by chance, or was about to

	overloads overloads
	delayed   *outage // one that overload explains
	overload  string  // the explanation
}

// A lane is the reads or the writes at one node, or of one key.
type lane struct {
	ofKey, reads bool
	number       int32
}

// An outage is calls in a row of one lane, none of which was served.
type outage struct {
	lane
	during stretch
	ops    []int
	long   bool // it has reached the bound
}

// background is how the reads or the writes of a stretch went where nothing was stuck.
type background struct {
	served int
	// soon has for each call that failed in how many of its two lanes another was served before
	// the bound.
	soon map[int]int
	// failed counts those for which it was both.
	failed int
}

// end takes note of an outage that a call has ended by being served; nil is none.
func (b *background) end(u *outage) {
	if u == nil || u.long {
		return
	}
	for _, op := range u.ops {
		if b.soon[op]++; b.soon[op] == 2 {
			b.failed++
		}
	}
}

// failing is the share of the calls that failed.
func (b *background) failing() float64 { return float64(b.failed) / float64(max(b.failed+b.served, 1)) }

// routes has, for the reads and the writes of each node's clients, the server that they last reported.
type routes map[lane]int

// follow returns the node to which an operation was sent. A call that could not connect reports
// none, and is attributed to the server of the previous one.
func (r routes) follow(o *history.Op) int {
	l := lane{reads: o.F.ReadOnly(), number: int32(o.Node)}
	if _, known := o.Server(); known || o.Served() {
		r[l] = serverOf(o)
	}
	if node, ok := r[l]; ok {
		return node
	}
	return int(o.Node)
}

func (p *progress) judge(s stretch) {
	open := map[lane]*outage{}
	var long, nearly []*outage
	usual := map[bool]*background{true: {soon: map[int]int{}}, false: {soon: map[int]int{}}} // by lane.reads
	calls, served, first, last := 0, false, history.Never, int64(0)
	routes := routes{}
	for i := range p.h.Ops {
		o := &p.h.Ops[i]
		// The cluster cannot notice that clients do not reach a node, so it owes them no failover.
		unreachable := s.remote != nil && slices.Contains(s.remote, routes.follow(o)) && !o.Served()
		if o.Call < s.from || o.Return > s.to || o.Node < 0 || slices.Contains(s.faulty, int(o.Node)) || perhapsRefused(o) || unreachable {
			continue
		}
		calls, served, first = calls+1, served || o.Served(), min(first, o.Call)
		if o.Call+p.timeout <= s.to { // it would be here if it had hung
			last = max(last, o.Call)
		}
		if o.Served() {
			usual[o.F.ReadOnly()].served++
		}
		for _, l := range []lane{{false, o.F.ReadOnly(), int32(o.Node)}, {true, o.F.ReadOnly(), o.Key}} {
			if o.Served() {
				usual[l.reads].end(open[l])
				delete(open, l)
				continue
			}
			if open[l] == nil {
				open[l] = &outage{lane: l, during: s}
			}
			if p.extend(open[l], i) {
				long = append(long, open[l])
			}
			if len(open[l].ops) == stuckCalls-1 {
				nearly = append(nearly, open[l])
			}
		}
	}
	resumed := int64(0) // the end of the latest long outage of a node that was served again
	for _, u := range long {
		if !u.ofKey && open[u.lane] != u {
			resumed = max(resumed, p.lastCall(u)+p.timeout)
		}
	}
	for _, u := range long {
		switch why := p.overloads.explain(p.h.Ops[u.ops[0]].Call, p.lastCall(u), p.limit, open[u.lane] != u); {
		case p.length(u) >= p.limit && why != "":
			p.delayed, p.overload = u, why
		case p.length(u) >= p.limit:
			p.weigh(u, usual[u.reads].failing())
		case open[u.lane] != u, u.ofKey && p.lastCall(u) <= resumed: // the load may have left the key meanwhile
		case p.doubt == "":
			p.doubt = fmt.Sprintf("%s served none of %s in the %s before %s, and may take %s to recover: use a longer run or a shorter --recover-within",
				u.name(p.h), u.calls(), view.Span(p.length(u)), view.Clock(p.lastCall(u)), view.Span(p.limit+2*p.timeout))
		}
	}
	for _, u := range nearly {
		lasted := p.h.Ops[u.ops[len(u.ops)-1]].Return - p.h.Ops[u.ops[0]].Call
		if open[u.lane] == u && !u.long && !(u.ofKey && p.lastCall(u) <= resumed) && lasted >= p.bound && p.doubt == "" {
			p.doubt = fmt.Sprintf("%s served none of %s in the %s before %s, too few to prove a stall: use a longer run",
				u.name(p.h), u.calls(), view.Span(lasted), view.Clock(s.to))
		}
	}
	if last-first >= p.bound && (served || p.stuck > 0) {
		p.calls += calls
		if len(s.faulty) > 0 {
			p.frozen += s.to - s.from
		}
	}
}

// weigh accuses the system of a long outage, unless calls that each fail with the given chance
// explain it.
func (p *progress) weigh(u *outage, chance float64) {
	if !mayBeChance(len(u.ops), chance) {
		p.stuck++
		p.first = cmp.Or(p.first, u)
	} else if p.doubt == "" {
		p.doubt = fmt.Sprintf("%s served none of %s for %s, possibly by chance: %s of such calls failed outside stalls",
			u.name(p.h), u.calls(), view.Span(p.length(u)), percent(chance))
	}
}

// perhapsRefused reports whether a failure may be a healthy system's answer, as that of a
// compare-and-set on an absent key is.
func perhapsRefused(o *history.Op) bool {
	unconditional := o.F.ReadOnly() || o.F == history.Write || o.F == history.Delete
	return o.Outcome == history.Fail && !o.Served() && !unconditional
}

// extend adds a call to an outage, and reports whether that makes it long.
func (p *progress) extend(u *outage, op int) bool {
	u.ops = append(u.ops, op)
	if u.long || len(u.ops) < stuckCalls || p.length(u) < p.bound {
		return false
	}
	u.long = true
	return true
}

func (p *progress) lastCall(u *outage) int64 { return p.h.Ops[u.ops[len(u.ops)-1]].Call }

func (p *progress) length(u *outage) int64 { return p.lastCall(u) - p.h.Ops[u.ops[0]].Call }

func (l lane) name(h *history.History) string {
	if l.ofKey {
		return view.KeyText(h, l.number)
	}
	return fmt.Sprintf("node %d", l.number)
}

func (u *outage) calls() string {
	if u.reads {
		return textfmt.Plural(len(u.ops), "read")
	}
	return textfmt.Plural(len(u.ops), "write")
}

// tell puts the first outage into a result, with its first call, its last, and one between.
func (p *progress) tell(res *verdict.Result) {
	u, faulty := p.first, "no node was"
	if u.ofKey {
		res.Key = u.number
	}
	if len(u.during.faulty) > 0 {
		faulty = "no node except " + nodesText(u.during.faulty) + " was"
	}
	res.Ops = []int{u.ops[0], u.ops[len(u.ops)/2], u.ops[len(u.ops)-1]}
	res.Code, res.Reason = code.Stall, fmt.Sprintf("%s stalled for %s: none of %s was served, although %s faulty since %s",
		u.name(p.h), view.Span(p.length(u)), u.calls(), faulty, view.Clock(u.during.from))
}
