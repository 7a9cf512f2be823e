// Package assert does nothing without the tag enable_antithesis_sdk.
package assert

func Always(condition bool, message string, details map[string]any) {
	report("always", true, condition, message, details)
}

func Sometimes(condition bool, message string, details map[string]any) {
	report("sometimes", true, condition, message, details)
}

func Unreachable(message string, details map[string]any) {
	report("reachability", false, false, message, details)
}
