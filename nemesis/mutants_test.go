package nemesis_test

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/mutant"
)

var mutants = flag.Bool("mutants", false, "also break the simulator, one fault at a time, and see that the faults' proofs notice")

// A simulator whose faults do not do what they say is noticed by their proofs. It takes
// some minutes:
//
//	go test ./nemesis -run '^TestMutants$' -mutants -timeout 0
func TestMutants(t *testing.T) {
	const dir = "../harness/sim/"
	for name, edits := range map[string][]mutant.Edit{
		"a cut drops probes, and the nodes' own messages pass": {
			{File: dir + "net.go", From: "if l.cuts > 0 {", To: "if false {"},
			{File: dir + "world.go", From: "if l.cuts > 0 {", To: "if false {"},
		},
		"a cut lets through what is on its way": {{File: dir + "world.go", From: "if l.cuts > 0 {", To: "if false {"}},
		"a cut heals before its lease is over":  {{File: dir + "net.go", From: "w.later(lease, ", To: "w.later(lease/30, "}},
		"a kill ends before its lease is over":  {{File: dir + "faults.go", From: "w.later(lease, m.startBoot)", To: "w.later(lease/30, m.startBoot)"}},
		"a pause ends before its lease is over": {{File: dir + "faults.go", From: "w.later(lease, m.resume)", To: "w.later(lease/30, m.resume)"}},
		"a clock is right before its lease is over": {
			{File: dir + "faults.go", From: "w.later(lease, func() { m.setClock", To: "w.later(lease/30, func() { m.setClock"},
		},
		"a disk is healthy before its lease is over": {{File: dir + "diskfault.go", From: "w.later(lease, ", To: "w.later(lease/30, "}},
		"a paused process works":                     {{File: dir + "world.go", From: "if m.paused {", To: "if false {"}},
		"a clock is wrong for the probe only":        {{File: dir + "machine.go", From: "m.w.Now() + m.clockOffset()", To: "m.w.Now()"}},
		"a disk is slow for the probe only":          {{File: dir + "disk.go", From: "+int64(delay)", To: ""}},
		"a spoiled record reads as before":           {{File: dir + "diskfault.go", From: "^= bits", To: "^= bits & 0"}},
		"a loss of power leaves the disk alone":      {{File: dir + "power.go", From: "	m.disk.losePower(loss)\n", To: ""}},
		"a kill takes the power too":                 {{File: dir + "machine.go", From: "	m.felt.Lost +=", To: "	m.disk.losePower(\"\")\n	m.felt.Lost +="}},
		"a loss of power undoes nothing":             {{File: dir + "disk.go", From: "slices.Backward(lost)", To: "slices.Backward(lost[:0])"}},
		"a loss of power keeps everything":           {{File: dir + "disk.go", From: "f.keep = d.outageOf(", To: "f.keep, _ = len(f.mine), d.outageOf("}},
	} {
		t.Run(name, func(t *testing.T) {
			mutant.Overlay(t, edits) // a change that does not fit is noticed at once
			if !*mutants {
				t.Skip("a build each: asked for with -mutants")
			}
			out := mutant.Test(t, edits, "-run", "^TestFaultsAreFelt$", ".")
			require.Contains(t, out, "not proved: ", "something else than a proof failed")
		})
	}
}
