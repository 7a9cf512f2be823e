package api

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// programs are the packages whose command lines users depend on.
var programs = []string{"./cmd/assay", "./store/node/assay-node"}

// unoptimized shortens the compilation of a release's own packages, whose programs run only briefly. Dependencies
// keep the default flags, so that they share Go's build cache with the working tree.
const unoptimized = "-gcflags=" + module + "/...=-N -l -dwarf=false"

// buildPrograms builds the programs of a tree into bin. With reuse, it keeps those that exist.
func buildPrograms(t *tree, bin string, reuse bool, flags ...string) error {
	for _, p := range programs {
		file := filepath.Join(bin, path.Base(p))
		if _, err := os.Stat(file); err == nil && reuse {
			continue
		}
		args := slices.Concat([]string{"build", "-buildvcs=false", "-ldflags=-s", "-o", file}, flags, []string{p})
		if _, err := run(t.dir, "go", args...); err != nil {
			return err
		}
	}
	return nil
}

var (
	flagLine    = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?(--\w[\w.-]*)`)
	commandList = regexp.MustCompile(`(?m)^\S.*:\n((?:  [a-z][\w-]* +\S.*\n)+)`)
	abridged    = regexp.MustCompile(`"help (\w+ )*all"`)
	otherList   = regexp.MustCompile(`^(Examples|Aliases|Topics|This program)\b`)
)

// help is what a command prints for --help, or for "help COMMAND all" if the former is abridged.
type help string

// helps has the results of helpOf by command line. The comparison with each release needs the same ones.
var helps = map[string]help{}

func helpOf(program string, command []string, extra ...string) (help, error) {
	cmd := exec.Command(program, slices.Concat(command, []string{"--help"}, extra)...)
	line := cmd.String()
	if h, ok := helps[line]; ok {
		return h, nil
	}
	out, err := cmd.CombinedOutput() // assay-node prints its help to standard error.
	if err == nil && len(extra) == 0 && abridged.Match(out) {
		cmd = exec.Command(program, slices.Concat([]string{"help"}, command, []string{"all"})...)
		out, err = cmd.CombinedOutput()
	}
	if err != nil {
		return help(out), fmt.Errorf("%s: %w: %s", cmd, err, out)
	}
	helps[line] = help(out)
	return help(out), nil
}

// reference returns the part from the usage line on, without the description.
func (h help) reference() string {
	if _, after, ok := strings.Cut(string(h), "Usage:\n"); ok {
		return after
	}
	return string(h)
}

func (h help) flags() (all []string) {
	for _, m := range flagLine.FindAllStringSubmatch(h.reference(), -1) {
		all = append(all, strings.Fields(m[1]+" "+m[2])...)
	}
	return all
}

func (h help) commands() (all []string) {
	if usage, _, _ := strings.Cut(h.reference(), "\n\n"); !strings.Contains(strings.ToLower(usage), "command") {
		return nil // Its lists are part of the description.
	}
	for _, m := range commandList.FindAllStringSubmatch(h.reference(), -1) {
		if title, _, _ := strings.Cut(m[0], "\n"); otherList.MatchString(title) {
			continue
		}
		for line := range strings.Lines(m[1]) {
			all = append(all, strings.Fields(line)[0])
		}
	}
	return all
}

// commandBreaks adds to b the flags and subcommands of the program old that the
// program now rejects, and returns how many it compared. Hidden ones count as present.
func commandBreaks(b breaks, old, now string, command ...string) (compared int, err error) {
	name := strings.Join(append([]string{filepath.Base(old)}, command...), " ")
	before, err := helpOf(old, command)
	if err != nil {
		return 0, err
	}
	after, err := helpOf(now, command)
	if err != nil {
		return 0, err
	}
	listed := after.flags()
	for _, flag := range before.flags() {
		compared++
		if slices.Contains(listed, flag) {
			continue
		}
		if _, err := helpOf(now, command, flag); err != nil && !strings.Contains(err.Error(), "needs an argument") {
			b[name+" "+flag] = "flag removed"
		}
	}
	for _, sub := range before.commands() {
		full := append(slices.Clone(command), sub)
		if h, err := helpOf(old, full); err == nil && h == before {
			continue // The line is an example in the description: the release has no such command.
		}
		compared++
		if h, err := helpOf(now, full); err != nil || h == after {
			b[name+" "+sub] = "command removed"
			continue
		}
		n, err := commandBreaks(b, old, now, full...)
		if compared += n; err != nil {
			return compared, err
		}
	}
	return compared, nil
}
