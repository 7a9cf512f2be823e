package machine

import (
	"context"
	"net/netip"
	"path"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"github.com/assay-chaos/assay/harness"
)

// Sites is notified of the sites that a process passes; see [harness.Site].
type Sites interface {
	// Pass is called at each site, whose object is a path, a name, "peer" or "client". If it returns
	// a function, the process stops there, and the function is called in an event to end it.
	Pass(now int64, point harness.SitePoint, object string) (end func())
	// Shrinks follows Pass for a truncation that makes a file shorter.
	Shrinks(path string)
	// Delay returns how long a goroutine sleeps at a failpoint that it has just passed.
	Delay(failpoint string) time.Duration
	// IsClient reports whether the machine with an index runs the clients.
	IsClient(machine int) bool
}

// pass reports a site. It may not return.
func (p *process) pass(point harness.SitePoint, object string) {
	if p.sites != nil {
		p.stopFor(p.sites.Pass(p.now, point, object))
	}
}

// passFile is pass for an operation on a file.
func (p *process) passFile(point harness.SitePoint, f *inode) {
	if p.sites != nil {
		p.pass(point, f.Path())
	}
}

// stopFor stops the process for good and calls end in an event, unless end is nil.
func (p *process) stopFor(end func()) {
	if end != nil {
		p.c.at(p.now, end)
		p.wait(never, false)
	}
}

// afterSteps are the points that follow the actions of [process.step].
var afterSteps = map[string]harness.SitePoint{
	"writing": harness.AfterWrite, "resizing": harness.AfterTruncate, "syncing": harness.AfterSync,
	"creating": harness.AfterCreate, "renaming to": harness.AfterRename, "removing": harness.AfterRemove,
}

// beforeChange reports the site before [process.change].
func (p *process) beforeChange(places []place) {
	point, last := harness.BeforeCreate, places[len(places)-1]
	if len(places) > 1 {
		point = harness.BeforeRename
	} else if last.file == nil {
		point = harness.BeforeRemove
	}
	p.pass(point, path.Join(last.dir.Path(), last.name))
}

// sending calls send, which sends to an address, between the sites of a message.
func (p *process) sending(addr netip.Addr, send func()) {
	var to *Machine
	if p.sites != nil {
		to = p.c.find(p.m, addr)
	}
	switch {
	case to == nil || to == p.m:
		send()
	case p.sites.IsClient(to.index):
		send()
		p.pass(harness.AfterSend, "client")
	default:
		if p.sentTo != nil && p.sentTo != to {
			p.pass(harness.BetweenSends, "peer")
		}
		p.sentTo = to
		send()
		p.pass(harness.AfterSend, "peer")
	}
}

// exportFailpoint adds sim.failpoint(name *byte, n uint32) (microseconds int32). Unlike the
// [hostCalls], it takes no time and leaves no trail, so that a failpoint without a fault changes nothing.
func exportFailpoint(b wazero.HostModuleBuilder) {
	i32 := api.ValueTypeI32
	b.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(func(ctx context.Context, instance api.Module, stack []uint64) {
		p := ctx.Value(processKey{}).(*process)
		name, _ := instance.Memory().Read(uint32(stack[0]), uint32(stack[1]))
		stack[0] = 0
		if p.sites != nil {
			name := string(name)
			p.pass(harness.Failpoint, name)
			stack[0] = uint64(p.sites.Delay(name).Microseconds())
		}
	}), []api.ValueType{i32, i32}, []api.ValueType{i32}).Export(failpointCall)
}

const failpointCall = "failpoint"

// HasFailpoints reports whether the program contains a failpoint.
func (x *Executable) HasFailpoints() bool {
	for _, f := range x.code.ImportedFunctions() {
		if _, name, _ := f.Import(); name == failpointCall {
			return true
		}
	}
	return false
}
