package catalogue

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// OptionsFlag lists the subject's variations and options.
const OptionsFlag = "with"

// ValuesFlag lists unusual forms of values.
const ValuesFlag = "values"

// Parameters are the flags that a hunt varies, and that the load of a user's scenario may have.
var Parameters = []string{
	"nodes", "n", "clients", "keys", "skew", "reads", "deletes", "speculate", "move-every", OptionsFlag, "freeze",
	"tail-delay", "faster", "backlog", "rate", "burst", "preempt", "large-values", "quiet-checks", "duration", ValuesFlag,
}

func (e *Entry) validateLoad() error {
	for _, flag := range e.Needs {
		if e.Load[flag] == nil {
			return fmt.Errorf("it needs %q, for which its load has no values", flag)
		}
	}

	for _, flag := range slices.Sorted(maps.Keys(e.Load)) {
		if err := validateValues(flag, e.Load[flag]); err != nil {
			return fmt.Errorf("load: %w", err)
		}
	}
	return nil
}

func validateValues(flag string, values words) (err error) {
	if !slices.Contains(Parameters, flag) {
		return textfmt.Unknown("flag", flag, Parameters)
	}
	if len(values) == 0 {
		return fmt.Errorf("%s has no value", flag)
	}

	for _, text := range values {
		if flag == OptionsFlag {
			_, err = optionlist.Parse(text)
		} else {
			err = SetFlag(new(experiment.Spec), flag, text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// SetFlag parses a value of a scenario's load into s.
func SetFlag(s *experiment.Spec, flag, text string) error {
	value := FlagsOf(s).Lookup(flag).Value
	var want string
	switch value.Type() {
	case "bool":
		var truth bool
		if want = "true or false"; (&yaml.Node{Kind: yaml.ScalarNode, Value: text}).Decode(&truth) == nil {
			text = strconv.FormatBool(truth)
		}
	case "int":
		want = "a whole number"
	case "float64":
		want = "a number"
	case "duration":
		want = "a duration with a unit, such as 30s"
	}
	var outside *rangecheck.Error
	switch err := value.Set(text); {
	case err == nil:
		return nil
	case want == "" || errors.As(err, &outside):
		return fmt.Errorf("%s is %q: %w", flag, text, err)
	}
	return fmt.Errorf("%s is %q: use %s", flag, text, want)
}

// FlagsOf returns flags that read and write a spec.
func FlagsOf(s *experiment.Spec) *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.SortFlags = false
	s.Flags(flags)
	return flags
}
