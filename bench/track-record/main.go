// Command track-record reproduces the published bugs that the directory bugs describes, and writes
// docs/track-record.md and its tables from the results. README.md says how to add a row.
package main

import (
	"os"

	"github.com/assay-chaos/assay/internal/dev/trackrecord"
)

func main() { os.Exit(trackrecord.Main(os.Args[1:])) }
