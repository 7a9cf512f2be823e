package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/cli/console"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// ConsoleFlags describe the cluster of [Program.Console]. A zero value means the subject's default.
type ConsoleFlags struct {
	World, Setting string
	Nodes, N       int
	// R and W are numbers, or words such as all.
	R, W string
	// Port is the first port of the nodes' addresses; 0 means any.
	Port int
}

// Console starts the program's subject in a real world, and performs the commands on standard input.
func (p *Program) Console(c *cobra.Command, f ConsoleFlags) error {
	spec, err := p.consoleSpec(f)
	if err != nil {
		return err
	}

	say := newTeller(c.Context(), os.Stderr, false)
	verdict, err := console.Run(c.Context(), console.Config{
		Spec:    spec,
		Options: experiment.Options{Logf: say.line},
		Port:    f.Port,
		In:      os.Stdin,
		Out:     os.Stdout,
		Echo:    !term.IsTerminal(int(os.Stdin.Fd())),
		Check:   p.checkTyped,
	})
	say.end()
	if err != nil {
		return err
	}
	return exit(verdict, nil)
}

func (p *Program) consoleSpec(f ConsoleFlags) (experiment.Spec, error) {
	if f.World == "" {
		f.World = experiment.Docker
	}
	if slices.Contains([]string{experiment.Sim, experiment.Program}, f.World) {
		return experiment.Spec{}, fmt.Errorf("--world %s is simulated, so no client can reach it: use docker or local", f.World)
	}

	s := experiment.Default(p.Subjects[0], f.World)
	s.Seed = 1
	s.N = f.N

	var err error
	if s.R, err = quorumSize("r", f.R); err != nil {
		return s, err
	}
	if s.W, err = quorumSize("w", f.W); err != nil {
		return s, err
	}

	s.Setting = f.Setting
	switch {
	case s.Setting != "":
	case s.R != 0 || s.W != 0: // All quorums get the same protocol, as in a matrix.
		s.Setting = experiment.TunableSetting(s)
	default:
		s.Setting = s.DefaultSetting()
	}
	s.UseDefaults("nemesis", "workload")

	if f.Nodes > 0 {
		s.Nodes = f.Nodes
	} else {
		s.Adjust(experiment.DefaultNodes | experiment.AddNodes)
	}
	return s, nil
}

// quorumSize parses the value of a flag, and returns 0 if it is empty.
func quorumSize(flag, text string) (int, error) {
	if text == "" {
		return 0, nil
	}

	size, err := quorum.ParseSize(text)
	if err != nil || (size < 1 && !quorum.Relative(size)) {
		return 0, fmt.Errorf("--%s %q: use a number of at least 1, one, quorum or all", flag, text)
	}
	return size, nil
}

// checkTyped checks a console's history as the command check would, and saves the page of any that does not hold.
func (p *Program) checkTyped(title string, lines []byte, theory []results.Theory) ([]checkers.Result, error) {
	const name = "typed"
	claims := xslices.Map(theory, func(t results.Theory) checkers.Claim { return t.Claim })
	k := check{program: p, claims: claims, listed: true, verbose: true, budget: checkers.Budget{Time: time.Minute}}
	k.opts.Model = checkers.ModelRegister

	h, err := k.how.Import(bytes.NewReader(lines), name)
	if err != nil {
		return nil, err
	}
	run, err := k.judge(name, &results.Run{History: h})
	if err != nil {
		return nil, err
	}
	if err := k.print(os.Stdout, title, run, nil); err != nil {
		return nil, err
	}
	if run.Verdicts.Verdict != checkers.Broken {
		return run.Verdicts.Results, nil
	}

	k.out = runsDir
	k.amend = func(t *results.Test, dir string) {
		t.Theory = theory
		t.Started = time.Now()
		t.Replay = results.CommandWith("check", "--claims", strings.Join(xslices.Strings(claims), ","), dir)
	}
	if err := k.keep(name, run); err != nil {
		return nil, err
	}
	return run.Verdicts.Results, answer(os.Stdout, "", hint{"Page", filepath.Join(run.Path, "index.html")})
}
