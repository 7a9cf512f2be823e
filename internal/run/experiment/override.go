package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/redact"
)

// NodeFlags adds the flags that change how the nodes are started. They are not part of [Spec.Flags],
// because they are lists and apply only to single runs.
func (s *Spec) NodeFlags(f *pflag.FlagSet) {
	f.Var((*repeatedFlag)(&s.NodeArgs), "arg", "add an `argument` to every node; -name=value replaces that flag")
	f.Var((*repeatedFlag)(&s.NodeEnv), "env", "set a `name=value` in the environment of every node")
}

// repeatedFlag collects its values. Unlike pflag's array, it shows no default in help.
type repeatedFlag []string

func (*repeatedFlag) Type() string     { return "stringArray" }
func (r *repeatedFlag) String() string { return strings.Join(*r, " ") }

func (r *repeatedFlag) Set(value string) error {
	*r = append(*r, value)
	return nil
}

// nodeFlags returns the values of [Spec.NodeFlags] as words of a command.
func (s *Spec) nodeFlags() (words []string) {
	for _, arg := range s.NodeArgs {
		words = append(words, "--arg="+arg)
	}
	for _, variable := range s.NodeEnv {
		words = append(words, "--env", variable)
	}
	return words
}

func (s *Spec) override() node.Override { return node.Override{Args: s.NodeArgs, Env: s.NodeEnv} }

func (d *deployment) checkOverride() error {
	s := &d.given
	all := slices.Concat(s.NodeArgs, s.NodeEnv)
	if len(all) == 0 {
		return nil
	}
	if d.world.StateMachines {
		return fmt.Errorf("--arg and --env do not work in the %s world, whose nodes are not programs", s.World)
	}
	secrets := redact.New(s.Subject.Secrets)
	for _, text := range all {
		switch {
		case secrets.Text(text) != text:
			return errors.New("--arg or --env contains a secret of the subject, " +
				"which the run directory would store: pass it in the subject instead")
		case strings.ContainsRune(text, 0):
			return fmt.Errorf("--arg or --env %q contains a NUL character", text)
		}
	}
	for _, variable := range s.NodeEnv {
		if name, _, ok := strings.Cut(variable, "="); !ok || name == "" {
			return fmt.Errorf("--env %q: use name=value", variable)
		}
	}
	return nil
}
