package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// offer has the completions of a flag, which depend on the selected subject.
type offer struct {
	between string // the separators of a list; "" if the value is not a list
	words   func(*subject.Subject) []string
}

var (
	noOffer   = &offer{}
	oneClaim  = oneOf(func(*subject.Subject) []string { return claimNames() })
	claimList = listOf(func(*subject.Subject) []string { return claimNames(experiment.AllClaims) })
)

func oneOf(words func(*subject.Subject) []string) *offer { return &offer{"", words} }

func listOf(words func(*subject.Subject) []string) *offer { return &offer{",", words} }

func choice[T ~string](words ...T) *offer { return oneOf(some(words...)) }

func some[T ~string](list ...T) func(*subject.Subject) []string {
	return func(*subject.Subject) []string { return xslices.Strings(list) }
}

func workloadNames(s *subject.Subject) []string {
	return xslices.Map(s.Offers(), func(w workloads.Workload) string { return w.Name })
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

func claimNames(more ...string) []string { return append(more, xslices.Strings(checkers.Claims())...) }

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
	o := *traitsOf(c.Name(), f.Name).offer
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
	return xslices.Map(all, func(s *subject.Subject) string { return s.Name })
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
