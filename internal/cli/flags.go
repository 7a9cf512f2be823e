package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// strict wraps a flag's value to reject obvious mistakes, such as an empty string.
type strict struct {
	pflag.Value
	command, flag string
}

func (s strict) Set(text string) error {
	traits := traitsOf(s.command, s.flag)
	switch {
	case text == "" && s.command == "matrix" && s.flag == "out": // no counterexamples
	case text == "" && s.Type() == "string":
		return errors.New("the value is empty: give one, or omit the flag")
	case traits.offer.between != "":
		if _, err := textfmt.Names(text); err != nil {
			return err
		}
	case traits.takesOne != "" && strings.Contains(text, ","):
		return fmt.Errorf("%q is a list, but %s takes one %s", text, s.command, traits.takesOne)
	}
	if err := s.Value.Set(text); err != nil {
		return err
	}
	if s.Type() == "int" && s.String() == "0" && traits.nonzero {
		return &rangecheck.Error{Flag: s.flag, Value: "0", Allowed: "1 or more, or omit the flag"}
	}
	return nil
}

func renamedIn(command string) func(*pflag.FlagSet, string) pflag.NormalizedName {
	return func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(traitsOf(command, name).renamed, name))
	}
}

// kindsOfValues describes the values that each flag type accepts.
var kindsOfValues = map[string]string{
	"int":      "a whole number",
	"uint64":   "a whole number from 0",
	"float64":  "a number",
	"duration": "a duration of up to " + rangecheck.Text(rangecheck.Longest) + " with a unit, as in 90s or 1m30s",
	"bool":     "true or false",
	"intSlice": "whole numbers separated by commas",
}

// flagError rewrites an error of pflag, so that it says which values the flag accepts.
func flagError(c *cobra.Command, err error) error {
	var (
		unknown *pflag.NotExistError
		outside *rangecheck.Error
		bad     *pflag.InvalidValueError
	)
	switch {
	case errors.As(err, &unknown):
		if advice := traitsOf(c.Name(), unknown.GetSpecifiedName()).absent; advice != "" {
			return fmt.Errorf("%w: %s", err, advice)
		}
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if meant := textfmt.Nearest(unknown.GetSpecifiedName(), names); meant != "" && unknown.GetSpecifiedShortnames() == "" {
			return fmt.Errorf("%w: did you mean --%s?", err, meant)
		}
		return err
	case errors.As(err, &outside):
		return outside
	case !errors.As(err, &bad):
		return err
	}
	f := bad.GetFlag()
	kind, ok := kindsOfValues[f.Value.Type()]
	switch {
	case !ok: // our own flag types have clear errors
		return fmt.Errorf("--%s: %w", f.Name, errors.Unwrap(err))
	case errors.Is(err, quorum.ErrSize):
		kind += ", one, quorum or all"
	case f.Name == "skew":
		kind += " for the share of the hot key, or --nemesis skew for clock skew"
	case errors.Is(err, strconv.ErrRange), overflows(f.Value.Type(), bad.GetValue()):
		return fmt.Errorf("--%s %s: the number is too large", f.Name, bad.GetValue())
	}
	return fmt.Errorf("--%s %q: use %s", f.Name, bad.GetValue(), kind)
}

// overflows reports whether text is a number that a flag of the type cannot hold. For a single number,
// pflag's error does not tell that from a syntax error.
func overflows(flagType, text string) bool {
	var err error
	switch flagType {
	case "int":
		_, err = strconv.ParseInt(text, 0, 0)
	case "uint64":
		_, err = strconv.ParseUint(text, 0, 64)
	case "float64":
		_, err = strconv.ParseFloat(text, 64)
	}

	return errors.Is(err, strconv.ErrRange)
}

// changedFlags names the flags that the command line has.
func changedFlags(flags *pflag.FlagSet) (names []string) {
	flags.Visit(func(f *pflag.Flag) { names = append(names, f.Name) })
	return names
}

// warnOfZeroReads explains --reads 0, which selects the default. Released commands use it, so it is not an error.
func warnOfZeroReads(flags *pflag.FlagSet) {
	if flags.Changed("reads") && flags.Lookup("reads").Value.String() == "0" {
		complain(errors.New("--reads 0 selects the default, so half of the operations read: use --reads 0.01 for few reads"))
	}
}

// outputFlags defines --json and --quiet. result names what the command prints.
func outputFlags(f *pflag.FlagSet, asJSON, quiet *bool, result string) {
	f.BoolVar(asJSON, "json", false, "print "+result+" as JSON, and no progress")
	f.BoolVarP(quiet, "quiet", "q", false, "print no progress")
}
