package matrix

//lint:file-ignore SA1019 Deprecated names are defined in terms of each other.

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// DockerBase returns the base of a matrix in containers. The caller must set its
// Subject.
//
// Deprecated: Use [UsualIn].
func DockerBase() experiment.Spec {
	s := experiment.Default(nil, experiment.Docker)
	s.SetDuration(16 * time.Second)
	return s
}

// applyDeprecated gives the deprecated fields their effect.
func (c *Config) applyDeprecated() {
	if len(c.Settings) == 0 {
		c.Settings = c.Profiles
	}
	c.Base.Profile = "" // Each row has its own setting.
	if self := c.Self; self != nil && c.execute == nil {
		c.execute = func(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
			o.Self = self
			return experiment.Execute(ctx, s, o)
		}
	}
}
