package nightly

//lint:file-ignore SA1019 Deprecated names are defined in terms of each other.

import (
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// applyDeprecated gives the deprecated Profiles its effect.
func (c *Config) applyDeprecated() {
	if len(c.Settings) == 0 {
		c.Settings = c.Profiles
	}
}

// withSelf adds the deprecated Self to the options of a run in containers.
func (c *Config) withSelf(o experiment.Options) experiment.Options {
	o.Self = c.Self
	return o
}
