package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
)

// formerFlags maps the names that flags had in earlier versions to the present ones. They keep
// working, and are not listed. A name may be qualified by its command.
var formerFlags = map[string]string{
	"profile": "setting", "profiles": "setting", "settings": "setting",
	"workloads": "workload", "claim": "claims",
	"matrix workers": "jobs", "nightly workers": "jobs", "hunt seeds": "runs",
	"nightly budget": "for", "shrink time": "for", "check time": "for", "nightly dir": "out",
}

func renamedIn(command string) func(*pflag.FlagSet, string) pflag.NormalizedName {
	return func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(formerFlags[command+" "+name], formerFlags[name], name))
	}
}

// absentFlags has advice for a shared flag that a command lacks, because its nearest flag means something else.
var absentFlags = map[string]string{
	"run for":          "use --duration for the length of the run, or hunt --for to search for that long",
	"matrix for":       "use --runs and --duration, or nightly --for to search for that long",
	"nightly seed":     "use --date, which determines the seeds",
	"nightly claims":   "a nightly run checks the promised claims; use hunt --claims for others",
	"nightly workload": "use hunt --workload or matrix --workload",
	"rerun seed":       "rerun tries the seeds after the stored one; use --runs for their number",
}

// listFlags take a list in some commands and one name in others; see [completions]. Each has the noun for one
// name, and advice.
var listFlags = map[string]string{
	"setting":  "setting; matrix compares several",
	"workload": "workload; matrix compares several",
	"world":    "world; nightly runs in several",
	"claims":   "claim",
}

// checkOneName rejects a list as the value of a flag that takes one name in this command.
func checkOneName(command, flag, value string) error {
	if what, ok := listFlags[flag]; ok && strings.Contains(value, ",") {
		return fmt.Errorf("%q is a list, but %s takes one %s", value, command, what)
	}
	return nil
}
