// Command assay runs replicated stores under faults and judges what they
// promised. See assay --help.
//
// It is assay.Main over the reference store, with the commands that run that store.
package main

import (
	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func main() { program().Main() }

func program() *cli.Program {
	p := &cli.Program{Subjects: []*subject.Subject{sut.Subject("node")}, Load: subjectfile.Load}
	p.Commands = []*cobra.Command{initCommand(), nodeCommand(), clusterCommand(p), membersCommand()}
	return p
}
