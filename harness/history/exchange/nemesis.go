package exchange

import (
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// faultLog builds faults from the attempts of a nemesis.
type faultLog struct {
	faults  []history.Fault
	open    []*openFault
	firstID int
	nodes   []string // that clients talked to
}

// openFault is a fault that has begun and has not been healed.
type openFault struct {
	index          int
	class, subject string
	affected       []string // the nodes, as far as the reports name them
}

// faultsOf converts nemesis events to faults. Their proofs contain the reports and are not OK, because assay did not
// verify them.
func faultsOf(events []nemesisEvent, firstID int, nodes []string) []history.Fault {
	log := faultLog{firstID: firstID, nodes: nodes}
	attempts := attemptsOf(events)
	for i, act := range actionsOf(attempts, nodes) {
		// An attempt of unknown outcome may have caused a fault, but cannot be trusted to have healed one.
		if act.begins {
			log.begin(act, &attempts[i])
		}
		if act.ends && !attempts[i].indeterminate {
			log.end(act, &attempts[i])
		}
	}
	return log.faults
}

// describeSkipped returns a phrase that names the actions which were not understood, if there are any. One of them may
// be a fault or a healing on which a verdict depends.
func describeSkipped(events []nemesisEvent, nodes []string) []string {
	var names []string
	attempts := attemptsOf(events)
	for i, act := range actionsOf(attempts, nodes) {
		if !act.begins && !act.ends {
			names = xslices.AppendNew(names, strconv.Quote(foreign.Short(strings.Join(attempts[i].first.words, "-"))))
		}
	}

	if names == nil {
		return nil
	}
	list := textfmt.Clip(textfmt.List(names), 200)
	return []string{textfmt.Plural(len(names), "unknown action") + " of the nemesis, which may begin or end a fault: " + list}
}

func (l *faultLog) begin(act action, a *attempt) {
	at := slices.IndexFunc(l.open, func(o *openFault) bool { return o.class == act.class && o.subject == act.subject })
	if at < 0 {
		f := history.Fault{ID: l.firstID + len(l.faults), Kind: act.kind, Start: a.first.at, End: history.Never}
		f.Detail = strings.TrimSpace(act.subject + " " + a.first.evidence())
		at = len(l.open)
		l.open = append(l.open, &openFault{index: len(l.faults), class: act.class, subject: act.subject})
		l.faults = append(l.faults, f)
	}

	open := l.open[at]
	f := &l.faults[open.index]
	if a.paired() && f.Effect == (history.Proof{}) {
		f.Effect = history.Proof{At: a.last.at, Evidence: a.last.evidence()}
	}

	open.affected = append(open.affected, a.targets(l.nodes)...)
	for node, name := range l.nodes {
		if slices.Contains(open.affected, name) && !slices.Contains(f.Nodes, node) {
			f.Nodes = append(f.Nodes, node)
		}
	}
	slices.Sort(f.Nodes)
}

func (l *faultLog) end(act action, a *attempt) {
	targets, failed := a.targets(l.nodes), failedNodes(a.last.value)
	healed := func(node string) bool { return slices.Contains(targets, node) && !slices.Contains(failed, node) }

	var left []*openFault
	for _, open := range l.open {
		if !act.heals(open.class, open.subject) {
			left = append(left, open)
			continue
		}

		if len(open.affected) == 0 {
			open.affected = slices.Clone(failed)
		}
		open.affected = slices.DeleteFunc(open.affected, healed)
		if len(targets) > 0 && len(open.affected) > 0 {
			left = append(left, open)
			continue
		}

		f := &l.faults[open.index]
		f.End = a.last.at
		f.Recovery = history.Proof{At: a.last.at, Evidence: a.last.evidence()}
	}
	l.open = left
}
