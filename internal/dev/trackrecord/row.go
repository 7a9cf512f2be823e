package trackrecord

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// The kinds of rows.
const (
	// kindBug is a published bug. Only these count for the headline.
	kindBug = "bug"
	// kindLimit is documented behaviour. It needs no evidence.
	kindLimit = "limit"
	// kindUnconfirmed is a violation that nobody has published.
	kindUnconfirmed = "unconfirmed"
	// kindNotReproduced has an obstacle instead of a recipe.
	kindNotReproduced = "not-reproduced"
	// kindFound is a bug that assay found without a recipe. The tool does not run it.
	kindFound = "found"
)

// The tags of rows.
const (
	// tagWatch marks a bug in watches, and tagDisk one that needs a power or disk fault.
	tagWatch = "watch"
	tagDisk  = "disk"
	// tagHeldOut marks a bug that was not in view when the search was developed.
	tagHeldOut = "held-out"
)

// Row is the content of a bug.yaml.
type Row struct {
	System string `yaml:"system"`
	Kind   string `yaml:"kind"`
	// Title is one sentence on what goes wrong.
	Title string `yaml:"title"`
	// Link is the report. A row of kindUnconfirmed or kindFound has one only if a report exists.
	Link string `yaml:"link"`
	// Reason says why the evidence shows this cause and no other.
	Reason string   `yaml:"reason"`
	Tags   []string `yaml:"tags"`
	// Obstacle says what was tried for a row of kindNotReproduced, and why that failed.
	Obstacle string `yaml:"obstacle"`
	// Command is the command that found a row of kindFound. Confirmation is a check of it outside the simulator.
	// Such a row needs a confirmation unless it has a link, and a row of kindUnconfirmed may have one.
	// Readers paste the command from the file, so keep it on one line.
	Command      string `yaml:"command"`
	Confirmation string `yaml:"confirmation"`
	Recipe       `yaml:",inline"`
	Hunt         *Hunt `yaml:"hunt"`

	// ID is the name of the row's directory.
	ID string `yaml:"-"`
	// Result is nil if the row has not been measured.
	Result *Result `yaml:"-"`
	// Hunts are the default hunts that were measured, by seed.
	Hunts []HuntResult `yaml:"-"`
}

func (r *Row) hasRecipe() bool { return r.Kind != kindNotReproduced && r.Kind != kindFound }

func (r *Row) heldOut() bool { return slices.Contains(r.Tags, tagHeldOut) }

// Recipe is the part of a row on which its result depends.
type Recipe struct {
	// Dir is the subject's main package, from the repository's root.
	Dir string `yaml:"dir"`
	// File is a subject file in Dir, which cmd/assay runs instead.
	File string `yaml:"file"`
	// Args are the flags of run. The tool adds those for the release, the seeds and the output.
	Args []string `yaml:"args"`
	// Runs is the number of seeds for each release. Choose enough to expect three finds.
	Runs int `yaml:"runs"`
	// Affected and Fixed are values of --release. Fixed is empty if there is no fix.
	Affected string `yaml:"affected"`
	Fixed    string `yaml:"fixed"`
	// FixedArgs replace Fixed where configuration is the remedy. They follow Args, and override flags
	// of the same name.
	FixedArgs []string `yaml:"fixed-args"`
	// Claim is the claim that breaks.
	Claim    checkers.Claim `yaml:"claim"`
	Evidence Evidence       `yaml:"evidence"`
}

// mostRuns bounds the runs of a row.
const mostRuns = 10_000

var (
	// reservedFlags are those of run that the tool sets itself.
	reservedFlags = []string{"--release", "--seed", "--runs", "--keep-going", "--jobs", "--out", "--json", "--shrink", "--file", "-f"}
	webLink       = regexp.MustCompile(`^https://[\w.-]+/[\w./?=&%#+~:-]*$`)
	plainWord     = regexp.MustCompile(`^\w[\w.:+~-]*$`)
	plainPath     = regexp.MustCompile(`^[\w./-]+$`)
	unknownField  = regexp.MustCompile(`field (\S+) not found in type \S+`)
)

// parseRow decodes and validates a bug.yaml.
func parseRow(text []byte) (*Row, error) {
	var r Row
	dec := yaml.NewDecoder(bytes.NewReader(text))
	dec.KnownFields(true)
	if err := dec.Decode(&r); errors.Is(err, io.EOF) {
		return nil, errors.New("the file is empty")
	} else if err != nil {
		return nil, errors.New(unknownField.ReplaceAllString(err.Error(), "unknown key $1"))
	}
	if err := dec.Decode(new(yaml.Node)); !errors.Is(err, io.EOF) {
		return nil, errors.New("the file has more than one YAML document: use one directory per row")
	}
	if err := r.validate(); err != nil {
		return nil, err
	}
	return &r, nil
}

func required(key, value string) error {
	if strings.TrimSpace(value) == "" {
		return fmt.Errorf("the key %s is missing", key)
	}
	return nil
}

func (r *Row) validate() error {
	if err := cmp.Or(required("system", r.System), required("kind", r.Kind), required("title", r.Title)); err != nil {
		return err
	}
	kinds := []string{kindBug, kindLimit, kindUnconfirmed, kindFound, kindNotReproduced}
	if !slices.Contains(kinds, r.Kind) {
		return textfmt.Unknown("kind", r.Kind, kinds)
	}
	for _, tag := range r.Tags {
		if tags := []string{tagWatch, tagDisk, tagHeldOut}; !slices.Contains(tags, tag) {
			return textfmt.Unknown("tag", tag, tags)
		}
	}
	switch {
	case !webLink.MatchString(r.Link) && (r.Link != "" || r.Kind != kindUnconfirmed && r.Kind != kindFound):
		return fmt.Errorf("link is %q: give the https address of the report", r.Link)
	case r.Kind == kindNotReproduced:
		return required("obstacle", r.Obstacle)
	case r.Obstacle != "":
		return fmt.Errorf("a row of the kind %s has no obstacle: remove it, or use the kind %s", r.Kind, kindNotReproduced)
	case strings.Contains(r.Command, "`") || r.Command != "" && !plainWord.MatchString(r.Command[:1]):
		return fmt.Errorf("the command %q must begin with a program's name, and have no backquote", r.Command)
	case r.Kind == kindFound && r.Link == "": // it claims a new bug
		return cmp.Or(required("reason", r.Reason), required("confirmation", r.Confirmation))
	case r.Kind == kindFound:
		return required("reason", r.Reason)
	case r.Command != "":
		return fmt.Errorf("the command of a row of the kind %s follows from its args: remove it", r.Kind)
	case r.Confirmation != "" && r.Kind != kindUnconfirmed:
		return fmt.Errorf("a row of the kind %s needs no confirmation: remove it", r.Kind)
	case r.Kind != kindLimit && r.Evidence.empty():
		return errors.New("the key evidence is missing: give an expression for log, report or explain")
	}
	if r.Hunt != nil && r.Hunt.validate() != nil {
		return r.Hunt.validate()
	}
	return cmp.Or(required("reason", r.Reason), r.Recipe.validate())
}

func (r *Recipe) validate() error {
	if err := cmp.Or(required("dir", r.Dir), required("claim", string(r.Claim))); err != nil {
		return err
	}
	for _, p := range []string{r.Dir, r.File} {
		if p != "" && (!fs.ValidPath(p) || !plainPath.MatchString(p)) {
			return fmt.Errorf("%q is not a plain relative path inside the repository", p)
		}
	}
	for _, word := range []string{r.Affected, r.Fixed, string(r.Claim)} {
		if word != "" && !plainWord.MatchString(word) {
			return fmt.Errorf("%q is not one version or claim", word)
		}
	}
	for _, arg := range slices.Concat(r.Args, r.FixedArgs) {
		if flag, _, _ := strings.Cut(arg, "="); slices.Contains(reservedFlags, flag) {
			return fmt.Errorf("the tool sets %s itself: remove it from the arguments", flag)
		}
		if textfmt.Printable(arg) != arg {
			return fmt.Errorf("the argument %q has a control character", arg)
		}
	}
	switch {
	case r.Runs < 1 || r.Runs > mostRuns:
		return fmt.Errorf("runs is %d: use 1 to %s", r.Runs, textfmt.Count(mostRuns))
	case r.Fixed != "" && len(r.FixedArgs) > 0:
		return errors.New("fixed and fixed-args exclude each other: a fixed release must hold under the same arguments")
	case r.Fixed != "" && (r.Affected == "" || r.Affected == r.Fixed):
		return errors.New("fixed needs a different release in affected")
	case len(r.Evidence.Explain) > 0 && r.realTime():
		return errors.New("the evidence explain needs a simulated world")
	}
	return nil
}

// digest identifies the recipe.
func (r *Recipe) digest() string {
	text, err := json.Marshal(r)
	if err != nil {
		panic(err) // it has only strings and numbers
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// realTime reports whether the recipe runs outside the simulators. Without --world, that is assumed
// of a subject file.
func (r *Recipe) realTime() bool {
	for i, arg := range slices.Backward(r.Args) {
		if world, ok := strings.CutPrefix(arg, "--world="); ok {
			return !experiment.Simulated(world)
		}
		if arg == "--world" && i+1 < len(r.Args) {
			return !experiment.Simulated(r.Args[i+1])
		}
	}
	return r.File != ""
}

func (r *Recipe) hasFix() bool { return r.Fixed != "" || len(r.FixedArgs) > 0 }

// stockCommand is the package that runs subject files.
const stockCommand = "cmd/assay"

// mainPackage returns the directory of the program that runs the recipe.
func (r *Recipe) mainPackage() string {
	if r.File != "" {
		return stockCommand
	}
	return r.Dir
}

// workDir returns the directory in which that program runs.
func (r *Recipe) workDir() string {
	if r.File != "" {
		return "."
	}
	return r.Dir
}

// subcommand returns the start of the arguments of a command that needs the subject.
func (r *Recipe) subcommand(name string) []string {
	if r.File != "" {
		return []string{name, "-f", path.Join(r.Dir, r.File)}
	}
	return []string{name}
}

// runArgs returns the arguments that run the recipe without or with the fix.
func (r *Recipe) runArgs(fixed bool, runs int) []string {
	args, release := append(r.subcommand("run"), r.Args...), r.Affected
	if fixed {
		args, release = append(args, r.FixedArgs...), cmp.Or(r.Fixed, r.Affected)
	}
	if release != "" {
		args = append(args, "--release", release)
	}
	return append(args, "--runs", strconv.Itoa(runs))
}

// shellCommand returns how a reader runs the recipe's program from the repository's root.
func (r *Recipe) shellCommand(args ...string) string {
	if r.File != "" {
		return textfmt.Command(append([]string{"go", "run", "./" + stockCommand}, args...))
	}
	return textfmt.Command(append([]string{"go", "-C", r.Dir, "run", "."}, args...))
}
