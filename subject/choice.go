package subject

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/assay-chaos/assay/nemesis"
)

// Choice is a [Deployment] in plain values, so that it can be passed to another program.
type Choice struct {
	Subject   string        `json:"subject,omitempty"`  // by name; "" is the usual one
	Setting   string        `json:"setting"`            // by name
	Workload  string        `json:"workload,omitempty"` // by name; "" is the setting's usual one
	Nemesis   string        `json:"nemesis,omitempty"`  // a list, as on the command line
	Nodes     int           `json:"nodes"`
	N         int           `json:"n,omitempty"`
	R         int           `json:"r,omitempty"`
	W         int           `json:"w,omitempty"`
	OpTimeout time.Duration `json:"op_timeout_ns"`
	With      string        `json:"with,omitempty"` // a list, as on the command line
	Release   string        `json:"release,omitempty"`
	Programs  bool          `json:"-"` // it decides promises only, which clients do not ask for
	RoundTrip time.Duration `json:"-"` // likewise
}

// env is the environment variable that passes a Choice to the client program.
const env = "ASSAY_CLIENTS"

// Env returns the choice as an entry of the environment of the clients' program.
func (c Choice) Env() string {
	text, _ := json.Marshal(c) // plain values
	return env + "=" + string(text)
}

// ChoiceFromEnv returns the choice that the harness passed to this program, or an error if the
// harness did not start it.
func ChoiceFromEnv() (c Choice, err error) {
	text := os.Getenv(env)
	if text == "" {
		return c, errors.New("this program was built for GOOS=wasip1, to be the clients of a simulated cluster: " +
			"assay run --world program starts it. To run tests, build it for this machine")
	}
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		return c, fmt.Errorf("read %s=%s: %w", env, text, err)
	}
	return c, nil
}

// Deployed configures the chosen setting for a run.
func (s *Subject) Deployed(c Choice) (Deployed, error) {
	set, err := s.Setting(c.Setting)
	if err != nil {
		return Deployed{}, err
	}
	d := Deployment{Nodes: c.Nodes, N: c.N, R: c.R, W: c.W, OpTimeout: c.OpTimeout, Programs: c.Programs,
		RoundTrip: c.RoundTrip}
	if d.Configuration.Release, err = s.release(c.Release); err != nil {
		return Deployed{}, err
	}
	if d.With, d.Configuration.Options, err = s.with(c.With); err != nil {
		return Deployed{}, err
	}
	if c.Nemesis, err = s.Canonical(set, c.Nemesis, c.Nodes); err != nil {
		return Deployed{}, err
	}
	if d.Faults, err = nemesis.Parse(c.Nemesis); err != nil {
		return Deployed{}, err
	}
	w, err := s.Workload(c.Workload, set)
	if err != nil {
		return Deployed{}, err
	}
	d.Workload = &w
	out := set.In(d)
	if out.System == nil && out.Wrong != nil {
		return out, out.Wrong
	}
	if out.System == nil || out.Expect == nil {
		return out, fmt.Errorf("setting %s of subject %s: its Deploy must return a System and an Expect function",
			set.Name, s.Name)
	}
	return out, nil
}
