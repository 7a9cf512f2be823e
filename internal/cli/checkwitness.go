package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results"
)

// printed is the value of --witness without a file.
const printed = "-"

// witness is the order that explains a history.
type witness struct {
	Claim checkers.Claim `json:"claim"`
	Order []witnessStep  `json:"order"`
}

type witnessStep struct {
	Op      int    `json:"op"` // index in the history, in call order
	Process int32  `json:"process"`
	Key     string `json:"key,omitempty"`
	Text    string `json:"text"`
}

// witnessFits returns an error if the witness of these histories cannot be written to its destination.
func (k *check) witnessFits(files []string) error {
	if k.witness == "" || k.witness == printed {
		return nil
	}
	if len(files) > 1 {
		return fmt.Errorf("--witness=%s takes the order of one history, but %d were given", k.witness, len(files))
	}
	// A missing file cannot be the same file. Reading it reports the error.
	path, _ := historyFile(files[0])
	from, _ := os.Stat(path)
	if to, _ := os.Stat(k.witness); os.SameFile(from, to) {
		return fmt.Errorf("--witness=%s would overwrite the history: use a different file", k.witness)
	}
	return nil
}

// witnessOf finds the witness of the strongest claim that held and has one. It returns a witness that is to be
// printed, and writes any other to its file. A history that did not hold has none, which is not an error.
func (k *check) witnessOf(run *results.Run) (*witness, error) {
	if k.witness == "" {
		return nil, nil
	}
	for _, c := range checkers.WitnessClaims() {
		if !slices.ContainsFunc(run.Verdicts.Results, func(r checkers.Result) bool { return r.Claim == c && r.Verdict == checkers.Held }) {
			continue
		}
		order, err := checkers.Witness(run.History, c, run.Reading, k.budget)
		if err != nil {
			return nil, err
		}
		w := newWitness(run.History, c, order)
		if k.witness == printed {
			return w, nil
		}
		return nil, atomicfile.Write(k.witness, w.writeLines)
	}
	if run.Verdicts.Verdict != checkers.Held {
		return nil, nil
	}
	return nil, fmt.Errorf("only these claims have a witness: %s", checkers.ListClaims(checkers.WitnessClaims()))
}

func newWitness(h *history.History, c checkers.Claim, order []int) *witness {
	w := &witness{Claim: c, Order: make([]witnessStep, len(order))}
	for n, i := range order {
		o := &h.Ops[i]
		w.Order[n] = witnessStep{Op: i, Process: o.Process, Text: optext.Did(h, o)}
		if o.F != history.Transact { // a transaction's text includes its keys
			w.Order[n].Key = h.KeyName(o.Key)
		}
	}
	return w
}

// writeLines writes a line of JSON for each step.
func (w *witness) writeLines(to io.Writer) error {
	b := bufio.NewWriter(to)
	lines := json.NewEncoder(b)
	for _, s := range w.Order {
		if err := lines.Encode(s); err != nil {
			return err
		}
	}
	return b.Flush()
}

// tell prints the witness, if there is one.
func (w *witness) tell(b *strings.Builder, width int) {
	if w == nil {
		return
	}
	b.WriteString(textfmt.Wrap(width, "  ", "  ", fmt.Sprintf("%s in this order (#: index in the history):", w.Claim)))
	for _, s := range w.Order {
		text := fmt.Sprintf("client %d %s", s.Process, s.Text)
		if s.Key != "" {
			text = fmt.Sprintf("key %q: %s", s.Key, text)
		}
		b.WriteString(textfmt.Wrap(width, fmt.Sprintf("  #%-6d ", s.Op), textfmt.Spaces(10), textfmt.Printable(text)))
	}
}
