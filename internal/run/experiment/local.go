package experiment

import (
	"cmp"
	"context"
	"runtime"
	"time"

	"github.com/assay-chaos/assay/checkers"
)

// localCommand returns the command that repeats the load of a simulated program in the local world, without faults. It
// returns nil if the subject cannot run there.
func (r *Run) localCommand(ctx context.Context, o *Options) []string {
	if !r.world.Compiled || runtime.GOOS != "linux" {
		return nil
	}

	// Only the script itself can repeat its steps, and it would repeat its faults too.
	if r.spec.scripted() && (o.Local == nil || r.spec.Nemesis != "") {
		return nil
	}

	s := r.spec
	if shrunk := o.Small || s.MaxOps > 0; shrunk && len(r.schedule) == 0 && !s.scripted() {
		s = s.withFailingLoad(ctx, o)
	}

	s = s.inLocal()
	if s.Validate() != nil {
		return nil
	}
	if o.Local != nil {
		return o.Local(&s)
	}
	return s.Command()
}

// withFailingLoad returns a shrunk spec with the ordinary load, unless it then no longer fails in the simulator. The few
// operations of a shrunk run can break a claim, but they cannot show that it holds.
func (s Spec) withFailingLoad(ctx context.Context, o *Options) Spec {
	usual := WorldNamed(s.World).Campaign
	full := s
	full.MaxOps = 0
	full.Clients = max(s.Clients, usual.Clients)
	full.SetDuration(usual.Duration)
	if s.Rate > 0 {
		full.Rate = max(s.Rate, cmp.Or(s.SettingDefaults().Rate, usual.Rate))
	}

	out, err := Execute(ctx, full, Options{Clients: o.Clients, Counted: o.Counted, Building: o.Building})
	if err != nil || out.Verdict != checkers.Broken {
		return s
	}
	return full
}

// inLocal returns the spec for the local world, without its faults and without what only a simulator can do.
func (s Spec) inLocal() Spec {
	s.World = Local
	s.Nemesis, s.Schedule = "", nil
	s.Freeze, s.QuietChecks = false, false
	s.Forks, s.StopOn = nil, nil
	s.Preempt, s.Brief = false, false
	if s.scripted() {
		return s
	}

	// A shrunk run ends at its violation. With other timing, so short a run would be no evidence.
	const enoughOps, longest = 200, 30 * time.Second
	length := max(s.Duration(), WorldNamed(Program).Duration)
	if s.Rate > 0 {
		seconds := min(enoughOps/s.Rate, longest.Seconds())
		length = max(length, time.Duration(seconds*float64(time.Second)))
	}
	s.MaxOps = 0
	s.SetDuration(length.Round(time.Second))
	return s
}
