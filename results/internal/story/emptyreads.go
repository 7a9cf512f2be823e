package story

import "github.com/assay-chaos/assay/harness/history"

// fewestEmptyReads is how many reads must miss a write before the client is a likelier cause than the store.
const fewestEmptyReads = 20

// emptyReads warns if no read ever returned a value, as happens when a client looks for it in the wrong place.
func emptyReads(h *history.History) []string {
	written, missed := map[int32]bool{}, 0
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.Outcome != history.OK:
		case o.F == history.Write:
			written[o.Key] = true
		case o.F == history.Read && o.Out != history.Nil:
			return nil
		case o.F == history.Read && written[o.Key]:
			missed++
		}
	}
	if missed < fewestEmptyReads {
		return nil
	}
	return []string{"Warning: no read returned a value, although writes were acknowledged. Before you trust the " +
		"verdict, check the client's read request and the field from which it takes the value."}
}
