package subject

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
)

// Option is a parameter of the servers or their clients that is worth varying, such as a snapshot
// threshold or a timeout. A run sets it with --with NAME=VALUE.
type Option struct {
	Name string // one word
	Doc  string // one line of help
	// Values are those that a hunt draws, besides the default. They must not weaken a promise.
	// A run may give any other value. See also [PerOperation].
	Values []string
}

// Configuration is the release, the options and the quorums that a run has chosen.
type Configuration struct {
	// Release is the version of the system. Empty means the default.
	Release string
	// Options has the values of the options that were set, by name.
	Options map[string]string
	// N is the number of replicas of a key, and R and W are the read and write quorums. They are 0 unless
	// the setting has Quorums.
	N, R, W int
}

// Configurable is the System of a subject that has Releases, Options or Quorums.
type Configurable interface {
	// Configure returns a configured copy of the system, or an error that names the invalid value.
	// It is called often, also in the client program, so it must be quick and deterministic.
	Configure(Configuration) (harness.System, error)
}

// plainValue matches releases and option values, which end up in commands and configuration files.
var plainValue = regexp.MustCompile(`^\w[\w.:+~-]*$`)

// configure replaces the deployed system by one with the chosen release, options and quorums.
func (c Configuration) configure(set *Setting, out *Deployed) {
	unchanged := c.Release == "" && len(c.Options) == 0 && c.N == 0
	// An invalid deployment needs a system too, because adding nodes may make it valid.
	needsSystem := out.System == nil && c.N > 0
	if unchanged || (out.Wrong != nil && !needsSystem) {
		return
	}
	configure := set.configurer(out.System)
	if configure == nil {
		out.Unfit = fmt.Errorf("setting %s has no releases or options: omit --release and --with", set.Name)
		return
	}
	configured, err := configure(c)
	switch {
	case err != nil:
		out.Wrong = fmt.Errorf("setting %s: %w", set.Name, err)
	case missing(configured):
		out.Wrong = fmt.Errorf("setting %s: Configure returned no system", set.Name)
	default:
		out.System = configured
	}
}

// configurer returns the function that configures a system of the setting, or nil.
func (set *Setting) configurer(system harness.System) func(Configuration) (harness.System, error) {
	if system, ok := system.(Configurable); ok && set.Configure == nil {
		return system.Configure
	}
	return set.Configure
}

// release validates the value of --release.
func (s *Subject) release(version string) (string, error) {
	switch {
	case version == "":
	case s.Releases == "":
		return "", fmt.Errorf("subject %s has only one release: omit --release", s.Name)
	case !plainValue.MatchString(version):
		return "", fmt.Errorf("--release %q is not a version: give %s", version, s.Releases)
	}
	return version, nil
}

// with reads the value of --with, a list of variations and of options with their values.
func (s *Subject) with(list string) (variations []string, options map[string]string, err error) {
	entries, err := optionlist.Parse(list)
	if err != nil || entries == nil {
		return nil, nil, err
	}
	known := s.VariationNames()
	for _, o := range s.Options {
		known = append(known, o.Name)
	}
	if known == nil {
		return nil, nil, fmt.Errorf("subject %s has no variations: omit --with", s.Name)
	}
	for _, entry := range entries {
		name, value, hasValue := entry.Name, entry.Value, entry.HasValue
		_, repeated := options[name]
		switch i := slices.Index(known, name); {
		case i < 0 && s.Options == nil:
			return nil, nil, textfmt.Unknown("variation", name, known)
		case i < 0:
			return nil, nil, textfmt.Unknown("option", name, known)
		case i < len(s.Variations) && hasValue:
			return nil, nil, fmt.Errorf("the variation %s takes no value: use --with %s", name, name)
		case i < len(s.Variations):
			variations = append(variations, name)
		case !plainValue.MatchString(value):
			return nil, nil, fmt.Errorf("the option %s needs a value that starts with a letter or digit, "+
				"and has only those and ._:+~-, but got %q: use --with %s=VALUE", name, value, name)
		case repeated:
			return nil, nil, fmt.Errorf("--with sets the option %s twice", name)
		case options == nil:
			options = map[string]string{name: value}
		default:
			options[name] = value
		}
	}
	for name := range s.Modes(list) {
		delete(options, name)
	}
	return variations, options, nil
}

// validateOptions checks that the options can be named, and that a hunt can draw their values.
func (s *Subject) validateOptions() error {
	names := s.VariationNames()
	for _, o := range s.Options {
		if err := textfmt.CheckName("an option of "+s.Name, o.Name); err != nil {
			return err
		}
		if slices.Contains(names, o.Name) {
			return fmt.Errorf("subject %s has two options or variations named %s", s.Name, o.Name)
		}
		names = append(names, o.Name)
		if i := slices.IndexFunc(o.Values, func(v string) bool { return !plainValue.MatchString(v) }); i >= 0 {
			return fmt.Errorf("option %s of subject %s has the value %q: use letters, digits and ._:+~-",
				o.Name, s.Name, o.Values[i])
		}
	}
	configurable := func(set Setting) bool { return set.configurer(set.Default().System) != nil }
	if (s.Releases != "" || s.Options != nil) && !slices.ContainsFunc(s.Settings, configurable) {
		return fmt.Errorf("subject %s has Releases or Options, but no System with the method Configure: "+
			"see subject.Configurable", s.Name)
	}
	return nil
}
