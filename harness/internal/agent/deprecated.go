package agent

// OpTime asks a holder for a [TimeResult].
//
// Deprecated: The harness no longer uses it.
const OpTime = "time"

// TimeResult is the kernel's wall clock, which no clock fault changes.
//
// Deprecated: The harness no longer uses it.
type TimeResult struct {
	UnixNano int64 `json:"unix_nano"`
}

// SetResult was the reply to [OpSet]: the processes whose clocks were changed.
//
// Deprecated: OpSet has no reply. Use [OpRead] to verify a clock fault.
type SetResult struct {
	PIDs []int `json:"pids"`
}
