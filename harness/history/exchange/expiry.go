package exchange

import (
	"cmp"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// ednExpiring is the field in which the first operation of an export in EDN lists [history.History.Expiring].
const ednExpiring = "assay/expiring"

// expiries is the builder's state for values that expire.
type expiries struct {
	byKey   map[string]string // see [history.History.Expiring]
	ofEvery string            // a field that may apply to any key
}

func (x *expiries) add(key, field string) {
	if x.byKey == nil {
		x.byKey = make(map[string]string)
	}
	if x.byKey[key] == "" {
		x.byKey[key] = field
	}
}

// addExported adds the map from keys to fields that an export has.
func (x *expiries) addExported(d foreign.Datum) {
	if d.Kind != foreign.KindMap {
		return
	}
	for i := 0; i+1 < len(d.Items); i += 2 {
		x.add(d.Items[i].Text, d.Items[i+1].Text)
	}
}

func (x *expiries) found() bool { return x.byKey != nil || x.ofEvery != "" }

// of returns the result for a history with the given keys.
func (x *expiries) of(keys []string) map[string]string {
	if x.ofEvery != "" {
		for _, key := range keys {
			x.add(key, x.ofEvery)
		}
	}
	return x.byKey
}

// noteExpiry marks the keys of an operation if one of its events has a field that makes values expire.
func (b *builder) noteExpiry(e *foreign.Event, p *pending) {
	field := e.Expiry
	if b.h.Model == "" || b.h.Model == watchop.Model { // A custom model interprets the whole value, including any expiry in it.
		field = cmp.Or(field, e.ExpiryInValue)
	}

	switch {
	case field == "":
		return
	case p.op.F == 0 || p.op.F.Open():
		// The keys of a batch are not known yet, and an open operation may affect any key.
		b.expiries.ofEvery = field
		return
	case p.op.F != history.Transact:
		b.expiries.add(b.keys.List[p.op.Key], field)
		return
	}

	writes := p.txn.Writes()
	for _, m := range p.txn {
		if !writes || !m.F.ReadOnly() {
			b.expiries.add(b.keys.List[m.Key], field)
		}
	}
}

// expiryOfCall returns the field of a Porcupine operation that makes its value expire, or "".
func expiryOfCall(d foreign.Datum, c *call, expiries *foreign.ExpiryFinder) string {
	if c.model != "" { // It interprets these fields itself. Value is the input of a Porcupine event.
		d = without(d, func(name foreign.Datum) bool {
			return slices.Contains([]string{"input", "output", "value"}, plainName(name))
		})
	}
	return expiries.Within(&d, c.f)
}

// withoutExpiry removes the fields about expiry from the input or the output of a Porcupine operation.
func withoutExpiry(d foreign.Datum, expiries *foreign.ExpiryFinder) foreign.Datum {
	return without(d, func(name foreign.Datum) bool { return expiries.IsExpiry(name.Text) })
}

// without returns a map without some of its entries, and any other datum unchanged.
func without(d foreign.Datum, omit func(name foreign.Datum) bool) foreign.Datum {
	if d.Kind != foreign.KindMap {
		return d
	}
	var kept []foreign.Datum
	for entry := range slices.Chunk(d.Items, 2) {
		if !omit(entry[0]) {
			kept = append(kept, entry...)
		}
	}
	d.Items = kept
	return d
}

// expiring adds the keys whose values expire to the event at hand.
func (x *exporter) expiring() {
	all := foreign.Datum{Kind: foreign.KindMap}
	for _, key := range slices.Sorted(maps.Keys(x.h.Expiring)) {
		all.Items = append(all.Items, text(key), text(x.h.Expiring[key]))
	}
	x.field(ednExpiring, all)
}
