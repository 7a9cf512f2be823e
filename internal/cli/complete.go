package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// offer has the completions of a flag, which depend on the selected subject.
type offer struct {
	between string // the separators of a list; "" if the value is not a list
	words   func(*subject.Subject) []string
}

var oneClaim = offer{"", func(*subject.Subject) []string { return claimNames() }}

// completions is keyed by flag name, or by command and flag if that command accepts different values.
var completions = map[string]offer{
	"setting":         {"", (*subject.Subject).Names},
	"matrix setting":  {",", (*subject.Subject).Names},
	"nightly setting": {",", (*subject.Subject).Names},
	"workload":        {"", workloadNames},
	"matrix workload": {",", workloadNames},
	"nemesis":         {",", nemesisNames},
	"matrix nemesis":  {",+", nemesisNames},
	"docker-nemesis":  {",", nemesisNames},
	"claims":          {",", func(*subject.Subject) []string { return claimNames(experiment.AllClaims) }},
	"explain claims":  oneClaim,
	"logs claims":     oneClaim,
	"rerun claims":    oneClaim,
	"shrink claims":   oneClaim,
	"world":           {"", experiment.Worlds},
	"nightly world":   {",", experiment.Worlds},
	"assume":          {",", func(*subject.Subject) []string { return checkers.Assumptions() }},
	"model":           {"", func(*subject.Subject) []string { return checkers.Models() }},
	"failed-cas":      {"", some(checkers.ObserveFailedCAS, checkers.DropFailedCAS, checkers.SpuriousFailedCAS)},
	"checker":         {"", some(checkers.BothEngines, checkers.AssayEngine, checkers.PorcupineEngine)},
	"nil-read":        {"", some(checkers.NilAbsent, checkers.NilAny)},
	"order":           {"", some(exchange.OrderLines, exchange.OrderTime)},
	"from":            {"", some(exchange.Assay, exchange.JSONL, exchange.EDN, exchange.Log, exchange.CSV, exchange.TSV)},
	"to":              {"", some(exchange.Assay, exchange.JSONL, exchange.EDN)},
	"logs from":       {},
	"logs to":         {},
	"format":          {"", some(formats...)},
}

// offers returns the completions of a flag, or the zero offer.
func offers(command, flag string) offer {
	if o, ok := completions[command+" "+flag]; ok {
		return o
	}
	return completions[flag]
}

func some[T ~string](list ...T) func(*subject.Subject) []string {
	return func(*subject.Subject) []string {
		names := make([]string, len(list))
		for i, w := range list {
			names[i] = string(w)
		}
		return names
	}
}

func workloadNames(s *subject.Subject) []string {
	var names []string
	for _, w := range s.Offers() {
		names = append(names, w.Name)
	}
	return names
}

func nemesisNames(s *subject.Subject) []string {
	names := []string{"all", "none"}
	for _, k := range nemesis.Kinds() {
		names = append(names, k.Name)
		for _, v := range k.Variants {
			names = append(names, k.Name+":"+v)
		}
	}
	for _, action := range defaultCluster(s, s.For("")).ActionNames() {
		names = append(names, "action:"+action)
	}
	return names
}

func claimNames(more ...string) []string {
	for _, c := range checkers.Claims() {
		more = append(more, string(c))
	}
	return more
}

// complete registers shell completion for a command's flags and for run directories.
func (p *Program) complete(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) { p.offer(c, f) })
	if strings.Contains(c.Use, " DIR") || c.Name() == "compare" || c.Name() == "check" {
		c.ValidArgsFunction = func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
			return runDirs(typed), cobra.ShellCompDirectiveDefault
		}
	}
}

// offer registers shell completion for one flag.
func (p *Program) offer(c *cobra.Command, f *pflag.Flag) {
	o := offers(c.Name(), f.Name)
	switch kind := f.Value.Type(); {
	case f.Name == "subject":
		o.words = func(*subject.Subject) []string { return subjectNames(p.Subjects) }
	case strings.Contains(kind, "|"): // the type name lists the values
		o.words = some(strings.Split(kind, "|")...)
	case o.words == nil:
		return
	}
	err := c.RegisterFlagCompletionFunc(f.Name, func(c *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		about := ""
		if f := c.Flags().Lookup("subject"); f != nil {
			about = f.Value.String()
		}
		of, err := subject.Named(p.Subjects, about)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return offered(o.words(of), typed, o.between), cobra.ShellCompDirectiveNoFileComp
	})
	if err != nil {
		panic(err) // unreachable: the flag exists and is registered once
	}
}

func subjectNames(all []*subject.Subject) []string {
	names := make([]string, len(all))
	for i, s := range all {
		names[i] = s.Name
	}
	return names
}

// runDirs returns the run directories with the typed prefix, or those in the default directory if nothing was
// typed. The shell completes other paths.
func runDirs(typed string) []string {
	if typed == "" {
		typed = runsDir + "/"
	}
	found, _ := filepath.Glob(typed + "*") // an invalid pattern matches no run
	return slices.DeleteFunc(found, func(path string) bool {
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			return true
		}
		_, err := results.Open(path)
		return err != nil
	})
}

// offered returns the completions with the typed prefix. In a list, it completes the last element.
func offered(words []string, typed, between string) []string {
	before := typed[:strings.LastIndexAny(typed, between)+1]
	named := strings.FieldsFunc(before, func(r rune) bool { return strings.ContainsRune(between, r) })
	var out []string
	for _, w := range words {
		alone := len(named) > 0 && (w == "all" || w == "none") // these cannot be part of a list
		if strings.HasPrefix(before+w, typed) && !slices.Contains(named, w) && !alone {
			out = append(out, before+w)
		}
	}
	return out
}
