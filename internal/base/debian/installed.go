package debian

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// An Installation divides this machine's files by how their packages relate to some named packages.
type Installation struct {
	// Named holds the files and directories of the named packages.
	Named []string
	// Siblings are the names of the dependencies that were built together with a named package, and
	// SiblingFiles holds their files. They must change their version with it.
	Siblings, SiblingFiles []string
	// Needed holds the files of the remaining dependencies, which include Debian's essential packages.
	Needed []string
	// Unrelated holds the files of all other packages. A directory can be in several lists.
	Unrelated []string
}

// entry is an installed package in dpkg's database.
type entry struct {
	name, source string // source includes the version
	essential    bool
	provides     []string
	depends      []string // with every alternative
	files        []string
}

// entryFormat makes dpkg-query print a line for each package, and then an indented line for each file.
const entryFormat = "${db:Status-Status};${Package};${source:Package} ${Version};${Essential};${Provides};" +
	"${Pre-Depends},${Depends}\n${db-fsys:Files}"

// desktopOrInit matches dependencies that a server in a container does not use, and that bring in
// hundreds of megabytes.
var desktopOrInit = regexp.MustCompile(`^(libe?gl1|libgtk.*|.*-icon-theme|systemd.*|init|udev)$`)

// Installed returns the files of installed packages and of their dependencies. Names are as for [Files].
// Where a dependency has alternatives, all that are installed count, because a program's configuration
// may select any of them.
func Installed(ctx context.Context, names []string) (Installation, error) {
	if err := CheckNames(names); err != nil {
		return Installation{}, err
	}
	text, err := run(ctx, "", "dpkg-query", "--show", "--showformat", entryFormat)
	if err != nil {
		return Installation{}, err
	}
	return divide(parseEntries(text), names)
}

// parseEntries reads text in entryFormat, and omits packages that are not fully installed.
func parseEntries(text string) (all []*entry) {
	current := new(entry)
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, " /") && line != " /." {
			current.files = append(current.files, line[1:])
		} else if f := strings.Split(line, ";"); len(f) == 6 {
			current = &entry{
				name: f[1], source: f[2], essential: f[3] == "yes", provides: related(f[4]), depends: related(f[5]),
			}
			if (f[0] == "installed" || strings.HasPrefix(f[0], "triggers-")) && validName.MatchString(f[1]) {
				all = append(all, current)
			}
		}
	}
	return all
}

// related returns the package names in a field such as "a (>= 1), b:any | c".
func related(field string) (names []string) {
	for relation := range strings.SplitSeq(strings.ReplaceAll(field, "|", ","), ",") {
		name, _, _ := strings.Cut(strings.TrimSpace(relation), " ")
		if name, _, _ = strings.Cut(name, ":"); name != "" {
			names = append(names, name)
		}
	}
	return names
}

func divide(all []*entry, names []string) (in Installation, err error) {
	var named []*entry
	for _, name := range names {
		pattern := matcher(name)
		matches := slices.DeleteFunc(slices.Clone(all), func(e *entry) bool { return !pattern.MatchString(e.name) })
		if len(matches) == 0 {
			return in, fmt.Errorf("the package %s is not installed: check its name, or install it with apt-get", name)
		}
		named = append(named, matches...)
	}
	needed := dependencies(all, named)
	for _, e := range all {
		switch {
		case slices.Contains(named, e):
			in.Named = append(in.Named, e.files...)
		case !needed[e]:
			in.Unrelated = append(in.Unrelated, e.files...)
		case slices.ContainsFunc(named, func(n *entry) bool { return n.source == e.source }):
			in.Siblings, in.SiblingFiles = append(in.Siblings, e.name), append(in.SiblingFiles, e.files...)
		default:
			in.Needed = append(in.Needed, e.files...)
		}
	}
	return in, nil
}

// dependencies returns the roots and the essential packages, with all that they depend on.
func dependencies(all, roots []*entry) map[*entry]bool {
	pending := slices.Clone(roots)
	providers := map[string][]*entry{}
	for _, e := range all {
		if e.essential {
			pending = append(pending, e)
		}
		if !desktopOrInit.MatchString(e.name) {
			for _, name := range append([]string{e.name}, e.provides...) {
				providers[name] = append(providers[name], e)
			}
		}
	}
	needed := map[*entry]bool{}
	for ; len(pending) > 0; pending = pending[1:] {
		if e := pending[0]; !needed[e] {
			needed[e] = true
			for _, name := range e.depends {
				pending = append(pending, providers[name]...)
			}
		}
	}
	return needed
}
