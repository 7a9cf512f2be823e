package rerun

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// Changes are what the user asks to change. Zero fields change nothing. A change of the source needs
// no field, because it is detected.
type Changes struct {
	// Args and Env follow those of the stored run; see node.Override.
	Args, Env                       []string
	Setting                         string
	Recovery, RecoverWithin, Settle time.Duration
	StartTimeout, OpTimeout         time.Duration
	Rate                            float64
	// Subject replaces the stored run's subject, as an edited subject file does.
	Subject *subject.Subject
}

func (c *Changes) apply(s experiment.Spec) experiment.Spec {
	if c.Setting != "" || c.Subject != nil {
		// A stored run has its setting's quorums filled in. Those are not the user's choice.
		if r, w, ok := experiment.DefaultQuorums(s); ok && r == s.R && w == s.W {
			s.R, s.W = 0, 0
			unsized := s
			unsized.N = 0
			if d, err := unsized.Deployed(); err == nil && d.N == s.N {
				s = unsized
			}
		}
		s.Setting, s.Subject = cmp.Or(c.Setting, s.Setting), cmp.Or(c.Subject, s.Subject)
	}
	s.NodeArgs, s.NodeEnv = slices.Concat(s.NodeArgs, c.Args), slices.Concat(s.NodeEnv, c.Env)
	s.Rate, s.OpTimeout = cmp.Or(c.Rate, s.Rate), cmp.Or(c.OpTimeout, s.OpTimeout)
	s.Recovery = cmp.Or(c.Recovery, s.Recovery)
	s.RecoverWithin = cmp.Or(c.RecoverWithin, s.RecoverWithin)
	s.Settle = cmp.Or(c.Settle, s.Settle)
	s.StartTimeout = cmp.Or(c.StartTimeout, s.StartTimeout)
	return s
}

// describe returns a phrase for each change.
func (c *Changes) describe() []string {
	all := []string{}
	add := func(flag, value string) {
		if value != "" && value != "0s" {
			all = append(all, textfmt.Command([]string{fmt.Sprintf("--%s=%s", flag, value)}))
		}
	}
	if c.Subject != nil {
		all = append(all, "the subject file")
	}
	add("setting", c.Setting)
	for _, arg := range c.Args {
		all = append(all, textfmt.Command([]string{"--arg=" + arg}))
	}
	for _, variable := range c.Env {
		add("env", variable)
	}
	if c.Rate != 0 {
		add("rate", fmt.Sprint(c.Rate))
	}
	add("op-timeout", c.OpTimeout.String())
	add("recovery", c.Recovery.String())
	add("recover-within", c.RecoverWithin.String())
	add("start-timeout", c.StartTimeout.String())
	add("settle", c.Settle.String())
	return all
}
