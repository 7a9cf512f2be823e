package agent

import (
	"errors"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
)

// buildSilence adds what keeps a machine without power from sending anything:
//
//	set silent { type ipv4_addr; flags timeout }
//	chain silent {
//	    type filter hook prerouting priority -400
//	    (a probe) return
//	    ip saddr @silent  drop
//	}
//
// That is before the meter, so to the proofs of other faults these packets were never sent.
func (f *fabric) buildSilence() error {
	f.silent = &nftables.Set{Table: f.tbl, Name: "silent", KeyType: nftables.TypeIPAddr, HasTimeout: true}
	if err := f.conn.AddSet(f.silent, nil); err != nil {
		return err
	}
	drop := slices.Concat(isIPv4, loadHeader(sourceAt, 4), inSet(f.silent), rule{&expr.Verdict{Kind: expr.VerdictDrop}})
	addChains(f.conn, f.tbl, "silent", f.layout().silent.priority, []rule{skipProbes, drop}, f.layout().silent.hooks...)
	return nil
}

// silence begins or ends the silence of some nodes, in one transaction.
func (f *fabric) silence(a SilenceArgs) error {
	var keys, leased []nftables.SetElement
	for _, addr := range a.Nodes {
		keys = append(keys, nftables.SetElement{Key: addr.AsSlice()})
		leased = append(leased, nftables.SetElement{Key: addr.AsSlice(), Timeout: a.Lease})
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	// Deleting a missing element fails, so it is added first.
	err := errors.Join(f.conn.SetAddElements(f.silent, keys), f.conn.SetDeleteElements(f.silent, keys))
	if a.Lease > 0 {
		err = errors.Join(err, f.conn.SetAddElements(f.silent, leased))
	}
	return errors.Join(err, f.conn.Flush())
}
