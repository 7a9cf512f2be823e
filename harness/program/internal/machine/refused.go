package machine

import (
	"context"
	"fmt"
	"slices"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
)

// exportRefused adds sim.refused(name *byte, n uint32, number int32, fatal uint32), with which a program
// reports a call that the simulator lacks. Unlike the [hostCalls], it takes no time and leaves no trail.
func exportRefused(b wazero.HostModuleBuilder) {
	i32 := api.ValueTypeI32
	refused := api.GoModuleFunc(func(ctx context.Context, instance api.Module, stack []uint64) {
		p := ctx.Value(processKey{}).(*process)
		name, _ := instance.Memory().Read(uint32(stack[0]), uint32(stack[1]))
		call := string(name)
		if number := int32(stack[2]); number >= 0 {
			call += fmt.Sprintf(" %d of linux/amd64", number)
		}
		if uint32(stack[3]) != 0 {
			p.c.fail(p.m, fmt.Errorf("the program has called %s, which the simulator lacks and which "+
				"cannot return an error. Switch off the feature that needs it, or use --world local", call))
			p.wait(never, false)
		}
		const most = 5
		others := slices.DeleteFunc(p.m.unsupported, func(other string) bool { return other == call })
		p.m.unsupported = slices.Insert(others[:min(len(others), most-1)], 0, call)
	})
	b.NewFunctionBuilder().WithGoModuleFunction(refused, []api.ValueType{i32, i32, i32, i32}, nil).Export("refused")
}

// Refused returns the last few calls of the latest process that the simulator lacks, the latest first.
func (m *Machine) Refused() []string { return slices.Clone(m.unsupported) }
