package verdict

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Engine selects the checker that decides [Linearizable]. The zero value means [BothEngines]. A
// pointer to it is a flag.Value.
type Engine string

const (
	// BothEngines takes the verdict from assay's algorithms, and has Porcupine check each key as well,
	// within a fixed number of steps.
	BothEngines Engine = "both"
	// AssayEngine omits that cross-check.
	AssayEngine Engine = "assay"
	// PorcupineEngine takes the verdict from Porcupine. A key that exceeds the [Budget] is unknown.
	PorcupineEngine Engine = "porcupine"
)

// Engines returns the names of the engines.
func Engines() []string {
	return []string{string(BothEngines), string(AssayEngine), string(PorcupineEngine)}
}

// Validate returns an error unless e is empty or one of [Engines].
func (e Engine) Validate() error {
	if e != "" && !slices.Contains(Engines(), string(e)) {
		return textfmt.Unknown("checker", string(e), Engines())
	}
	return nil
}

// Set implements flag.Value.
func (e *Engine) Set(name string) error {
	*e = Engine(name)
	return e.Validate()
}

// String implements flag.Value.
func (e Engine) String() string { return string(e) }

// Type names the value in the help of a flag.
func (Engine) Type() string { return "string" }

// CrossCheck counts the keys that were given to Porcupine after assay's algorithms had checked them.
// Those that are neither agreed nor disagreed were not decided within the budget.
type CrossCheck struct {
	Keys      int `json:"keys"`
	Agreed    int `json:"agreed"`
	Disagreed int `json:"disagreed,omitempty"`
	// Sampled means that Keys counts a sample of all keys.
	Sampled bool `json:"sampled,omitempty"`
}

// Add adds the counts of another cross-check.
func (c *CrossCheck) Add(other CrossCheck) {
	c.Keys += other.Keys
	c.Agreed += other.Agreed
	c.Disagreed += other.Disagreed
	c.Sampled = c.Sampled || other.Sampled
}

// String returns a line such as "Porcupine agrees on 68 of 68 keys", or "" if there were no keys.
func (c CrossCheck) String() string {
	if c.Keys == 0 {
		return ""
	}
	unit := "key"
	if c.Sampled {
		unit = "sampled key"
	}
	line := fmt.Sprintf("Porcupine agrees on %s of %s", textfmt.Count(c.Agreed), textfmt.Plural(c.Keys, unit))
	if c.Disagreed > 0 {
		line += " and DISAGREES on " + textfmt.Count(c.Disagreed)
	}
	if rest := c.Keys - c.Agreed - c.Disagreed; rest > 0 {
		line += fmt.Sprintf("; %s exceeded its budget", textfmt.Count(rest))
	}
	return line
}
