package nemesis

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Verification waits for a message that is delayed by up to longestAwaited, so that plus the jitter must stay well
// within the margin of a lease. Only the clients' links have longer delays, which would outlast the fault.
const longestAwaited = 3 * time.Second

var (
	linkLateness  = Duration("DELAY", time.Millisecond, 5*time.Minute)
	linkJitter    = Duration("jitter=TIME", 0, 3*time.Second)
	linkShare     = Percent("SHARE", 0.001, 1)
	linkBandwidth = BitRate("RATE", 1e3, 1e10)
	linkPair      = NewAmount("nI-nJ|nI-to-nJ", parsePair)

	linkOptions = []Option{
		linkLateness.For(linkDelay, linkDuplicate, linkReorder, linkHold),
		linkJitter.For(linkDelay, linkDuplicate, linkReorder),
		linkShare.For(linkLoss, linkReset, linkDuplicate, linkReorder, linkCorrupt),
		linkBandwidth.For(linkRate),
		linkPair.Option, OneOf(ofClients, ofReplies), Target,
	}
)

var pairForm = regexp.MustCompile(`^n(\d{1,4})-(to-)?n(\d{1,4})$`)

// parsePair reads "n0-n1", which is both directions, or "n0-to-n1".
func parsePair(text string) ([]harness.Link, error) {
	m := pairForm.FindStringSubmatch(text)
	if m == nil {
		return nil, ErrOtherOption
	}
	from, _ := strconv.Atoi(m[1]) // a few digits
	to, _ := strconv.Atoi(m[3])
	switch {
	case from == to:
		return nil, errors.New("a node has no link to itself")
	case m[2] != "":
		return []harness.Link{{From: from, To: to}}, nil
	}
	return []harness.Link{{From: from, To: to}, {From: to, To: from}}, nil
}

func linkConflicts(d Draw) error {
	if _, pair := linkPair.In(d); pair && (namesClients(d) || d.Target() != "") {
		return errors.New("a node pair cannot be combined with a target: use two entries")
	}
	if delay, _ := linkLateness.In(d); delay > longestAwaited && d.Variant != linkDelay {
		return fmt.Errorf("only link:delay can exceed %v", longestAwaited)
	}
	if d.Has(ofReplies) && d.Variant != "" && !slices.Contains([]string{linkDelay, linkLoss, linkReset}, d.Variant) {
		return errors.New("replies can only be delayed, lost or reset")
	}
	if d.Has(ofClients) && d.Has(linkDuplicate) {
		return harness.Impairment{Effect: harness.LinkDuplicate}.ValidateOn(harness.Link{From: harness.Clients})
	}
	return nil
}

func drawLink(d Draw) harness.Fault {
	variant := d.Choose(linkDelay, linkLoss, linkReset)
	if variant == "" || len(d.Free) < len(d.Members) {
		return nil
	}
	l := &Link{Impairment: drawImpairment(d, variant)}
	if l.Links = drawBadLinks(d); l.Links == nil {
		return nil
	}
	return l
}

// drawImpairment draws the amounts that the entry does not give. A given delay has no jitter
// unless that is given too.
func drawImpairment(d Draw, variant string) harness.Impairment {
	i := harness.Impairment{Effect: harness.LinkEffect(variant), Share: 1}
	if variant == linkRate {
		i.Rate = linkBandwidth.Or(d, 32_000<<d.Rand.IntN(5))
		return i
	}
	if variant == linkHold {
		i.Delay = linkLateness.Or(d, d.Between(300*time.Millisecond, 2*time.Second))
		return i
	}
	if variant != linkDelay {
		i.Share = linkShare.Or(d, float64(5+d.Rand.IntN(46))/100)
	}
	if variant == linkDelay || variant == linkDuplicate || variant == linkReorder {
		var given bool
		if i.Delay, given = linkLateness.In(d); !given {
			i.Delay = d.Between(20*time.Millisecond, 300*time.Millisecond)
			i.Jitter = d.Between(0, i.Delay)
		}
		i.Jitter = linkJitter.Or(d, i.Jitter)
	}
	return i
}

// drawBadLinks draws the links to impair, or returns nil if the required nodes are unavailable.
func drawBadLinks(d Draw) (links []harness.Link) {
	pair, paired := linkPair.In(d)
	switch {
	case paired:
		if slices.Contains(d.Members, pair[0].From) && slices.Contains(d.Members, pair[0].To) {
			return pair
		}
		return nil
	case namesClients(d):
		for _, n := range d.Targets("one", "minority", "majority") {
			link := harness.Link{From: harness.Clients, To: n}
			if d.Has(ofReplies) {
				link = harness.Link{From: n, To: harness.Clients}
			}
			links = append(links, link)
		}
		return links
	case d.wholeGroup() && len(d.chosen) < len(d.Members):
		return linksBetween(d.chosen, allBut(d.Members, d.chosen))
	case d.Target() != "":
		return drawAround(d, d.Targets())
	}
	return drawAround(d, d.Pick(1))
}

// drawAround draws the links between the given nodes and all others, in one or both directions. A single pair
// might exchange no messages.
func drawAround(d Draw, nodes []int) (links []harness.Link) {
	for i, node := range nodes {
		for _, peer := range d.Members {
			if !slices.Contains(nodes[:i+1], peer) {
				out, in := harness.Link{From: node, To: peer}, harness.Link{From: peer, To: node}
				ways := [][]harness.Link{{out}, {in}, {out, in}}
				links = append(links, ways[d.Rand.IntN(len(ways))]...)
			}
		}
	}
	return links
}

// checkPairs refuses a link to a node that the run cannot have.
func checkPairs(specs []Spec, nodes int) error {
	if slices.ContainsFunc(specs, Spec.Reconfigures) {
		return nil // the node may join later
	}
	for _, s := range specs {
		pair, ok := linkPair.In(Draw{options: strings.Split(s.Options, ":")})
		if ok && max(pair[0].From, pair[0].To) >= nodes {
			return fmt.Errorf("fault %s names an unknown node: use n0 to n%d", s, nodes-1)
		}
	}
	return nil
}
