//go:build wasip1

// Command assay-clients runs the clients of a subject file in the program world. assay builds it for
// wasip1 and starts it.
package main

import (
	"log"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
)

func main() {
	set, err := assemble.ClientsSetting()
	if err == nil {
		err = docker.ServeWith(set.System, set.Invariants)
	}
	if err != nil {
		log.Fatal(err)
	}
}
