package story

import (
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// zones returns a line with the nodes of each zone, and one with the delay between each pair that has links.
func zones(a *harness.Account) []string {
	if a == nil || a.Zones == nil {
		return nil
	}
	var places, pairs []string
	all := a.Zones.Zones
	for i := range all {
		places = append(places, all[i].Name+" has "+zoneMembers(&all[i]))
		for j := range i {
			pairs = append(pairs, zonePair(a.Zones, &all[j], &all[i])...)
		}
	}
	return append([]string{textfmt.Printable("Zones: " + strings.Join(places, "; ") + ".")}, pairs...)
}

func zoneMembers(z *harness.Zone) string {
	var members []string
	for _, n := range z.Nodes {
		members = append(members, fmt.Sprint("n", n))
	}
	if z.Clients {
		members = append(members, "the clients")
	}
	if members == nil {
		return "no node"
	}
	return textfmt.List(members)
}

func zonePair(r *harness.ZoneRecord, a, b *harness.Zone) []string {
	var sum harness.Transit
	linked := false
	for _, l := range r.Links {
		from, to := r.Zones.Of(l.Link.From), r.Zones.Of(l.Link.To)
		if (from == a && to == b) || (from == b && to == a) {
			linked = true
			sum.Add(l.Transit)
		}
	}
	if !linked {
		return nil
	}
	measured := "no message was timed"
	if sum.Messages > 0 {
		measured = fmt.Sprintf("%s took at least %s one way, %s on average",
			textfmt.Plural(int(sum.Messages), "message"), textfmt.Span(sum.Shortest),
			textfmt.Span(sum.Total/time.Duration(sum.Messages)))
	}
	return []string{textfmt.Printable(fmt.Sprintf("Round trip between %s and %s: %s; %s.",
		a.Name, b.Name, textfmt.Span(a.RoundTrips[b.Name]), measured))}
}
