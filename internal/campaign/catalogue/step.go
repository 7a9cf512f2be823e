package catalogue

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/nemesis"
)

// Step is one line of an entry's steps. The package comment describes their forms.
type Step struct {
	// Faults are the alternatives to inject. Optional permits a run that has none of them.
	Faults   []nemesis.Spec
	Optional bool
	// Brief heals the fault at once, which restarts the nodes of a kill.
	Brief bool
	// Name is what a later step calls the fault. Heal is such a name, or "all".
	Name, Heal string
	Await      string
	Sleep      time.Duration
	// Timeouts is a sleep of that many operation timeouts, which the caller of Compile has to convert.
	Timeouts int
	// PerAction are steps that the caller of Compile has to repeat for each action of the subject.
	PerAction []Step
}

// UnmarshalYAML implements [yaml.Unmarshaler].
func (s *Step) UnmarshalYAML(n *yaml.Node) (err error) {
	if n.Kind == yaml.MappingNode {
		return n.Decode(&struct {
			Steps *[]Step `yaml:"for each action"`
		}{&s.PerAction})
	}

	*s, err = ParseStep(n.Value)
	return err
}

// ParseStep parses one step.
func ParseStep(text string) (s Step, err error) {
	verb, rest, _ := strings.Cut(text, " ")
	switch verb {
	case "heal":
		s.Heal = cmp.Or(rest, "all")
	case "await":
		s.Await = rest
		_, err = nemesis.Parse("kill@0s-1s@until=" + rest)
	case "sleep":
		if count, ok := strings.CutSuffix(rest, " timeouts"); ok {
			s.Timeouts, err = strconv.Atoi(count)
		} else {
			s.Sleep, err = time.ParseDuration(rest)
		}
	case "inject", "briefly":
		s.Brief = verb == "briefly"
		rest, s.Name, _ = strings.Cut(rest, " as ")
		rest, s.Optional = strings.CutSuffix(rest, " or none")
		s.Faults, err = nemesis.Parse(strings.ReplaceAll(rest, " or ", ","))
	default:
		err = fmt.Errorf("%q is not a step", text)
	}
	return s, err
}

// stepGap separates the times of consecutive steps, which only express their order.
const stepGap = 2 * time.Millisecond

// Compile returns some steps as a fault list, and its length without the waits. It takes the first fault of each step,
// and skips a step that has none left.
func Compile(steps []Step) (list []nemesis.Spec, length time.Duration) {
	list = make([]nemesis.Spec, 0, len(steps)) // waits points into it
	var names []string
	waits := new(string) // the conditions after the latest change
	heal := func(i int) {
		length += stepGap
		list[i].When.To, waits = length, &list[i].When.Then
	}
	for _, s := range append(slices.Clip(steps), Step{Heal: "all"}) {
		length += s.Sleep
		if s.Await != "" {
			*waits = strings.TrimPrefix(*waits+"/"+s.Await, "/")
		}
		for i := range list {
			if named := s.Heal == "all" || (s.Heal != "" && s.Heal == names[i]); named && list[i].When.To == 0 {
				heal(i)
			}
		}
		if len(s.Faults) == 0 {
			continue
		}
		length += stepGap
		list, names = append(list, s.Faults[0]), append(names, s.Name)
		last := len(list) - 1
		if last == 0 {
			list[0].When.First = *waits
		}
		list[last].When.From, waits = length, &list[last].When.Until
		if s.Brief {
			heal(last)
		}
	}
	return list, length
}

// Shortened returns steps whose sleeps are shorter by a total, as far as that is possible.
func Shortened(steps []Step, by time.Duration) []Step {
	total := xslices.Sum(steps, func(s Step) time.Duration { return s.Sleep })
	share := float64(max(0, total-by)) / float64(max(1, total))
	steps = slices.Clone(steps)
	for i, s := range steps {
		steps[i].Sleep = time.Duration(float64(s.Sleep) * share).Truncate(time.Millisecond)
	}
	return steps
}

// shortestRun leaves time for every kind of operation before and after the steps.
const shortestRun = 2400 * time.Millisecond

// DurationFor returns the length of a run whose fault phase, five eighths of it, has room for some rounds of steps.
func DurationFor(steps []Step, rounds int) time.Duration {
	const unit = 100 * time.Millisecond
	_, length := Compile(steps)
	needed := length * time.Duration(rounds) * 8 / 5
	return max(needed.Truncate(unit)+unit, shortestRun)
}

// CompileWithin is like [Compile] for several rounds. It omits rounds and shortens sleeps to fit into a fault phase.
// Some step must have a fault.
func CompileWithin(steps []Step, rounds int, phase time.Duration) []nemesis.Spec {
	list, length := Compile(steps)
	if length > phase {
		list, _ = Compile(Shortened(steps, length-phase))
	}
	list[0].When.Rounds = max(1, min(rounds, int(phase/length)))
	return list
}
