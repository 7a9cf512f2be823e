package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// importFlags are the options for reading histories from other tools.
func importFlags(f *pflag.FlagSet, how *exchange.Importer) {
	how.Fields = &exchange.Fields{Roles: make(map[string]string)}
	f.BoolVar(&how.Independent, "independent", false, "values are [key value], as with Jepsen's independent keys")
	f.StringVar((*string)(&how.Order), "order", "", "which order counts where lines and times disagree: lines, time")
	f.Var(fieldRoles{how.Fields}, "field", "what a field or column stands for, "+
		"as in ts=time,client=process; the roles are "+strings.Join(exchange.Roles(), ", "))
	f.Var(ignoredFields{how.Fields}, "ignore-field", "fields or columns to ignore")
}

// fieldRoles is the value of --field. Like that of --ignore-field, it can be given again as String
// returns it.
type fieldRoles struct{ *exchange.Fields }

func (fieldRoles) Type() string { return "name=role" }

func (v fieldRoles) String() string {
	all := xslices.Map(slices.Sorted(maps.Keys(v.Roles)), func(name string) string { return name + "=" + v.Roles[name] })
	return strings.Join(all, ",")
}

func (v fieldRoles) Set(list string) error {
	for item := range strings.SplitSeq(list, ",") {
		name, role, _ := strings.Cut(item, "=")
		name, role = strings.TrimSpace(name), strings.TrimSpace(role)
		switch before, given := v.Roles[name]; {
		case name == "" || role == "":
			return fmt.Errorf("%q is not NAME=ROLE, such as ts=time", item)
		case given && before != role:
			return fmt.Errorf("field %q cannot be both the %s and the %s", name, before, role)
		case slices.Contains(exchange.Roles(), name) && !slices.Contains(exchange.Roles(), role):
			return fmt.Errorf("%q is not a role: the field comes first, as in %q", role, role+"="+name)
		}
		v.Roles[name] = role
	}
	return v.Validate()
}

// ignoredFields is the value of --ignore-field.
type ignoredFields struct{ *exchange.Fields }

func (ignoredFields) Type() string { return "names" }

func (v ignoredFields) String() string { return strings.Join(v.Ignore, ",") }

func (v ignoredFields) Set(list string) error {
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name == "" {
			return fmt.Errorf("%q has an empty name", list)
		}
		v.Ignore = append(v.Ignore, name)
	}
	return v.Validate()
}

// flagWords returns the arguments that give a flag its present value.
func flagWords(f *pflag.Flag) []string {
	if f.NoOptDefVal != "" { // a word after it would be taken for a file
		return []string{"--" + f.Name + "=" + f.Value.String()}
	}
	return []string{"--" + f.Name, f.Value.String()}
}
