package experiment

import (
	"slices"
	"time"
)

// Overrides are the values that a setting or the user can put in place of a command's defaults. A
// zero field overrides nothing.
type Overrides struct {
	Rate                float64
	Duration, OpTimeout time.Duration
	Nemesis, Zones      string
	N, R, W             int
}

// Apply changes a spec, except in the values whose flags are pinned. It returns pinned and the flags
// of the values that it has set.
func (o Overrides) Apply(s *Spec, pinned ...string) []string {
	apply := func(flag string, given bool, set func()) {
		if given && !slices.Contains(pinned, flag) {
			set()
			pinned = append(slices.Clip(pinned), flag)
		}
	}
	apply("rate", o.Rate != 0, func() { s.Rate = o.Rate })
	apply("duration", o.Duration != 0, func() { s.SetDuration(o.Duration) })
	apply("op-timeout", o.OpTimeout != 0, func() { s.OpTimeout = o.OpTimeout })
	apply("nemesis", o.Nemesis != "", func() { s.Nemesis = o.Nemesis })
	apply("zones", o.Zones != "", func() { s.Zones = o.Zones })
	apply("n", o.N != 0, func() { s.N = o.N })
	apply("r", o.R != 0, func() { s.R = o.R })
	apply("w", o.W != 0, func() { s.W = o.W })
	return pinned
}

// SettingDefaults returns the defaults of the spec's setting, without the faults that do not apply.
func (s *Spec) SettingDefaults() Overrides {
	set, err := s.setting()
	if err != nil {
		return Overrides{} // Validate reports that
	}
	o := Overrides{Rate: set.Rate, Duration: set.Duration, OpTimeout: set.OpTimeout, Zones: set.Zones}
	if set.Nemesis != "" {
		sized := *s
		sized.Nodes = s.DefaultNodes()
		o.Nemesis = sized.Felt(set.Nemesis)
	}
	return o
}

// UseDefaults applies [Spec.SettingDefaults] as [Overrides.Apply] does, calls [Spec.FitZones], and gives the
// default load cold keys. The user has chosen the values of the pinned flags.
func (s *Spec) UseDefaults(pinned ...string) []string {
	pinned = s.SettingDefaults().Apply(s, pinned...)
	s.FitZones(pinned...)
	if !slices.Contains(pinned, "cold-keys") && !slices.Contains(pinned, "keys") {
		s.ColdKeys = s.ColdKeys || s.defaultColdKeys()
	}
	return pinned
}

// DefaultedFlags names the flags for which the setting has its own default. A command that repeats
// a run includes them, so that it does not depend on those defaults.
func (s *Spec) DefaultedFlags() []string { return s.SettingDefaults().Apply(new(Spec)) }
