// Package hotkey is a workload that assay does not have: nine of ten operations are on one
// key. A program or a test that imports it can name it. This file is all that it takes.
// This package is outside assay's supported API.
package hotkey

import (
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

func init() {
	workloads.Define(workloads.Workload{
		Name:  "hot-key",
		Doc:   "reads and writes of registers, nine of ten of one key",
		Kinds: []history.F{history.Read, history.Write},
		Make:  hotKey,
	})
}

func hotKey(o workloads.Options) workloads.Layered {
	keys := make([]string, o.Keys)
	for i := range keys {
		keys[i] = "k" + strconv.Itoa(i)
	}
	// Every value is written once, so that a read tells which write it saw.
	ops := gen.Unique(gen.Func(func(c gen.Context) gen.Op {
		r, op := c.Rand(0), gen.Op{F: history.Read}
		if r.IntN(2) == 0 {
			op.F = history.Write
		}
		if r.IntN(10) == 0 {
			op.Key = int32(r.IntN(len(keys)))
		}
		return op
	}))
	return workloads.Layered{Workload: harness.Workload{Keys: keys, Generator: gen.Rate(o.Rate, ops)}}
}
