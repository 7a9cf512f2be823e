package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Limit says how many nodes a schedule has faulty at a time; see [MostFaulty] for how they are
// counted. It is one word of a list, and holds for all its entries. The zero value is no limit.
type Limit struct {
	Word string // "faulty=2", "survivable" or "beyond"
	// Nodes is how many there are at most, or for "beyond" the number that is exceeded. The last
	// two words get it from [Surviving].
	Nodes int
}

const (
	faultyPrefix = "faulty="
	survivable   = "survivable"
	beyond       = "beyond"
)

// Beyond reports whether the limit is to be exceeded.
func (l Limit) Beyond() bool { return l.Word == beyond }

// caps reports whether the limit is to be kept.
func (l Limit) caps() bool { return l.Word != "" && !l.Beyond() }

func isLimit(word string) bool {
	return word == survivable || word == beyond || strings.HasPrefix(word, faultyPrefix)
}

// cutLimit takes the limit out of the words of a list.
func cutLimit(listed []string) (entries []string, l Limit, err error) {
	for _, word := range listed {
		switch {
		case !isLimit(word):
			entries = append(entries, word)
		case l.Word != "":
			return nil, l, fmt.Errorf("the faults have both %s and %s: take one of them", l.Word, word)
		default:
			l.Word = word
		}
	}
	if number, ok := strings.CutPrefix(l.Word, faultyPrefix); ok {
		if l.Nodes, err = strconv.Atoi(number); err != nil || l.Nodes < 1 {
			return nil, l, fmt.Errorf("%s: say how many nodes may be faulty at a time, 1 or more", l.Word)
		}
	}
	if l.Word != "" && entries == nil {
		return nil, l, fmt.Errorf("%s limits other faults: name them, as in all,%[1]s", l.Word)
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

// Surviving gives "survivable" and "beyond" their number: with how many faulty nodes the setting
// claims to serve. They are refused if that is nil.
func Surviving(specs []Spec, nodes *int) ([]Spec, error) {
	switch word := LimitOf(specs).Word; {
	case word != survivable && word != beyond:
		return specs, nil
	case nodes == nil:
		return nil, fmt.Errorf("%s: the setting does not say what it survives: give it Survives, or say a number, as in faulty=1", word)
	case word == survivable && *nodes < 1:
		return nil, errors.New("no fault is survivable: the setting needs all its replicas to serve")
	}
	specs = slices.Clone(specs)
	for i := range specs {
		specs[i].Limit.Nodes = *nodes
	}
	return specs, nil
}

// overLimit reports whether too many nodes may be faulty during an episode that has its place.
// A leader counts as a node that nothing else strikes.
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

// slack is how much of each end of an episode is not relied on to overlap with another one.
const slack = 250 * time.Millisecond

// fallsShort refuses a plan that has to exceed its limit, and is not sure to: the leader may be a
// node that is faulty anyway.
func (l *plan) fallsShort() error {
	if !l.limit.Beyond() {
		return nil
	}
	var spans []span
	most := 0
	for _, p := range l.out {
		most = max(most, len(faulty(p.fault)))
		if trim := min(slack, p.length/4); p.aim == nil {
			spans = append(spans, span{int64(p.at + trim), int64(p.at + p.length - trim), p.fault})
		}
	}
	if max(most, len(peak(spans))) > l.limit.Nodes {
		return nil
	}
	return fmt.Errorf("these faults do not get beyond the %s that the setting survives: add one that strikes more, such as kill:all",
		textfmt.Plural(l.limit.Nodes, "faulty node"))
}
