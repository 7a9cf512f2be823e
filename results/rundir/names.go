package rundir

import "github.com/assay-chaos/assay/harness/history"

// NameValues lets the reports of a scripted run show the script's own values.
func (t *Test) NameValues(h *history.History) {
	for _, step := range t.Script {
		if step.Text == "" {
			continue
		}
		if h.Names == nil {
			h.Names = map[history.Value]string{}
		}
		if step.F == history.CAS {
			h.Names[step.Arg2] = step.Text
		} else {
			h.Names[step.Arg] = step.Text
		}
	}
}
