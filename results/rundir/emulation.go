package rundir

// Emulation names the request with which clients changed a data structure that they built on plain
// keys. It is empty if the system performed the workload's operations itself.
type Emulation string

// The emulations. Both read the key first.
const (
	EmulatedWithCAS Emulation = "compare-and-set"
	EmulatedWithPut Emulation = "put"
)

// Note returns the sentence that qualifies a verdict on a workload, or "" if nothing was emulated.
func (e Emulation) Note(workload string) string {
	if e == "" {
		return ""
	}
	return "The " + workload + " workload is emulated with get and " + string(e) +
		": the verdict covers those requests, not a native structure of the system."
}

// NativeNote is the counterpart of [Emulation.Note] for a workload whose operations the store has performed itself.
func NativeNote(workload string) string {
	return "The " + workload + " workload is native: it uses the store's own requests."
}
