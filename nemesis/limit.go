package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Limit bounds the number of nodes that are faulty at once, counted as by [MostFaulty]. It is one
// word of a fault list and applies to all entries. The zero value means no limit.
type Limit struct {
	Word string // "faulty=2", "survivable" or "beyond"
	// Nodes is the maximum or, for "beyond", the number to exceed. [Surviving] sets it for "survivable"
	// and "beyond".
	Nodes int
}

const (
	faultyPrefix = "faulty="
	survivable   = "survivable"
	beyond       = "beyond"
)

// Beyond reports whether the schedule must exceed the limit.
func (l Limit) Beyond() bool { return l.Word == beyond }

// caps reports whether a schedule must stay within the limit.
func (l Limit) caps() bool { return l.Word != "" && !l.Beyond() }

func isLimit(word string) bool {
	return word == survivable || word == beyond || strings.HasPrefix(word, faultyPrefix)
}

// cutLimit separates the limit from the entries of a list.
func cutLimit(listed []string) (entries []string, l Limit, err error) {
	for _, word := range listed {
		switch {
		case !isLimit(word):
			entries = append(entries, word)
		case l.Word != "":
			return nil, l, fmt.Errorf("the fault list has two limits, %s and %s: remove one of them", l.Word, word)
		default:
			l.Word = word
		}
	}
	if number, ok := strings.CutPrefix(l.Word, faultyPrefix); ok {
		if l.Nodes, err = strconv.Atoi(number); err != nil || l.Nodes < 1 {
			return nil, l, fmt.Errorf("%s is not a valid limit: "+
				"use the number of nodes that may be faulty at once, 1 or more", l.Word)
		}
	}
	if l.Word != "" && entries == nil {
		return nil, l, fmt.Errorf("%s is a limit and needs faults to apply to, as in all,%[1]s", l.Word)
	}
	return entries, l, nil
}

// LimitOf returns the limit of a list.
func LimitOf(specs []Spec) Limit {
	if len(specs) == 0 {
		return Limit{}
	}
	return specs[0].Limit
}

// Surviving resolves the limits "survivable" and "beyond" to nodes, the number of faulty nodes that
// the setting claims to survive. For those limits a nil nodes is an error.
func Surviving(specs []Spec, nodes *int) ([]Spec, error) {
	switch word := LimitOf(specs).Word; {
	case word != survivable && word != beyond:
		return specs, nil
	case nodes == nil:
		return nil, fmt.Errorf("%s: the setting does not declare how many faulty nodes it survives: "+
			"set the key survives (in Go, Setting.Survives), or use a number, as in faulty=1", word)
	case word == survivable && *nodes < 1:
		return nil, errors.New("the setting tolerates no fault: it needs all its replicas to serve")
	}
	specs = slices.Clone(specs)
	for i := range specs {
		specs[i].Limit.Nodes = *nodes
	}
	return specs, nil
}

// overLimit reports whether too many nodes may be faulty during a placed episode. A leader is assumed to
// differ from all other targets.
func (l *plan) overLimit(p *planned) bool {
	if !l.limit.caps() {
		return false
	}
	near, _ := split(l.out, func(q planned) bool { return l.together(p, &q) })
	return slices.ContainsFunc(near, func(last planned) bool {
		var known []harness.Fault
		leaders := 0
		for _, q := range near {
			switch {
			case q.at > last.at || !l.together(&q, &last):
			case q.armed: // only one of its nodes crashes
				leaders++
			case q.aim != nil:
				leaders += len(faulty(q.fault))
			default:
				known = append(known, q.fault)
			}
		}
		return leaders+len(faulty(known...)) > l.limit.Nodes
	})
}

// together reports whether the nodes of two episodes may be faulty at one time. They count until
// the margin after their healing, or for good if the damage lasts.
func (l *plan) together(p, q *planned) bool {
	return l.near(p, q) || p.at < q.at && lasts(p.fault) || q.at < p.at && lasts(q.fault)
}

// slack is the time at each end of an episode that does not count as a certain overlap.
const slack = 250 * time.Millisecond

// fallsShort rejects a plan that must exceed its limit but might not. A leader may be a node that is already
// faulty.
func (l *plan) fallsShort() error {
	if !l.limit.Beyond() {
		return nil
	}
	var spans []span
	most := 0
	for _, p := range l.out {
		if p.armed {
			continue // it may never fire
		}
		most = max(most, len(faulty(p.fault)))
		if trim := min(slack, p.length/4); p.aim == nil {
			spans = append(spans, span{int64(p.at + trim), int64(p.at + p.length - trim), p.fault})
		}
	}
	if max(most, len(peak(spans))) > l.limit.Nodes {
		return nil
	}
	return fmt.Errorf("these faults do not exceed the %s that the setting survives: "+
		"add a fault that affects more nodes, such as kill:all",
		textfmt.Plural(l.limit.Nodes, "faulty node"))
}
