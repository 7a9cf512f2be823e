// Package console lets a person operate a cluster and inject faults into it, one typed command at a time.
//
// A [Console] is the script of a run in a real world, so its faults are injected, verified and healed as any others
// are. It performs the operations itself, because a person's values are texts that other clients must see unchanged.
// Its journal of those operations is an ordinary JSON-lines history.
package console

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// Config configures [Run].
type Config struct {
	// Spec has the subject, its setting and a real world.
	Spec    experiment.Spec
	Options experiment.Options
	// Port is the first port of the nodes' addresses, of which each node uses every second one. 0 means any.
	Port int

	In  io.Reader
	Out io.Writer
	// Echo repeats each command after the prompt, for input that no terminal shows.
	Echo bool

	// Check checks the claims of theory on a JSON-lines history, prints the report under a title, and returns the results.
	Check func(title string, history []byte, theory []results.Theory) ([]checkers.Result, error)
}

// A Console is the state of one session.
type Console struct {
	Config
	lines <-chan string

	cluster *cluster // nil until the world has started
	faults  faultList
	journal journal
	verdict checkers.Verdict // the worst of all checks

	greeted bool
	refused int    // commands that have ended with an error
	crashes string // why no-crash does not hold; set when a script ends
	// pending are the steps of the current command. The first is in progress.
	pending []step
}

// A step is one that the runner performs for a command.
type step struct {
	harness.Step
	// done receives the step's error. The command's further steps are dropped if it returns one.
	done func(context.Context, error) error
}

// errEnd ends the run when the input has ended.
var errEnd = errors.New("the input has ended")

// Run starts a cluster, performs commands until the input or ctx ends, and removes the cluster. It returns the worst
// verdict of the checks, which is held if there were none. It is at best unknown if a command of a script has failed or
// a node has crashed during one, because the checks have then not tested what its author meant. For the same reason, it
// returns the error of ctx if that ends a script, unless a claim was broken.
func Run(ctx context.Context, config Config) (checkers.Verdict, error) {
	c := &Console{Config: config, lines: readLines(ctx, config.In), verdict: checkers.Held}
	err := experiment.ExecuteInteractive(ctx, c.Spec, c, c.Options)
	if c.cluster != nil {
		c.cluster.close()
	}

	interrupted := c.greeted && ctx.Err() != nil
	if !errors.Is(err, errEnd) && !interrupted {
		return c.verdict, err
	}

	c.printf("Removed the cluster and its data.")
	return c.conclude(ctx, errors.Is(err, errEnd))
}

// conclude returns the result of a session. Ctrl-C is an ordinary way for a person to end one.
func (c *Console) conclude(ctx context.Context, inputEnded bool) (checkers.Verdict, error) {
	if !c.Echo || c.verdict == checkers.Broken {
		return c.verdict, nil
	}

	if !inputEnded {
		return checkers.Unknown, fmt.Errorf("stopped before the end of the input: %w", ctx.Err())
	}
	if c.crashes != "" {
		c.printf("The result is unknown, because %s.", c.crashes)
		return checkers.Unknown, nil
	}
	if c.refused > 0 && c.verdict == checkers.Held {
		c.printf("The result is unknown, because %s had an error.", textfmt.Plural(c.refused, "command"))
		return checkers.Unknown, nil
	}
	return c.verdict, nil
}

// longestLine is far above any value that a person types.
const longestLine = 1 << 20

// readLines returns a channel that is closed at the end of the input. A blocked read outlives ctx.
func readLines(ctx context.Context, in io.Reader) <-chan string {
	lines := make(chan string)
	go func() {
		defer close(lines)
		reader := bufio.NewReader(in)
		for err := error(nil); err == nil; {
			var line string
			line, err = reader.ReadString('\n')
			if line == "" {
				return
			}

			// A carriage return alone ends a line too. The rest of a script would otherwise be the value of its first put.
			for part := range strings.SplitSeq(strings.TrimRight(line, "\r\n"), "\r") {
				select {
				case lines <- strings.TrimSpace(strings.TrimPrefix(part, "\ufeff")):
				case <-ctx.Done():
					return
				}
			}
		}
	}()
	return lines
}

// Attach implements [experiment.Interactive].
func (c *Console) Attach(w harness.World, s harness.System) {
	c.cluster = &cluster{world: w, system: s, firstPort: c.Port, timeout: c.Spec.WithWaits().OpTimeout}
	c.cluster.roles, _ = harness.RolesOf(s, w.Nodes()) // The runner reports invalid roles.
}

// Next implements [harness.Script]. It performs commands until one needs the runner.
func (c *Console) Next(ctx context.Context, previous harness.StepResult) (harness.Step, error) {
	if !c.greeted {
		if err := c.greet(ctx); err != nil {
			return harness.Step{}, err
		}
	}
	c.finishStep(ctx, previous.Err)

	for len(c.pending) == 0 {
		line, err := c.prompt(ctx)
		if err != nil {
			return harness.Step{}, c.end(ctx, err)
		}

		err = c.perform(ctx, line)
		if errors.Is(err, errEnd) {
			return harness.Step{}, c.end(ctx, err)
		}
		c.complain(err)
	}
	return c.pending[0].Step, nil
}

// end notes what the result needs of the world before that is removed, and returns the cause.
func (c *Console) end(ctx context.Context, cause error) error {
	if !c.Echo {
		return cause
	}

	if verdict, reason := c.checkCrashes(ctx); verdict != checkers.Held {
		c.crashes = reason
	}
	return cause
}

func (c *Console) greet(ctx context.Context) error {
	if err := c.cluster.discover(ctx); err != nil {
		return err
	}
	c.greeted = true

	c.printf("%s is ready in the world %s.", c.cluster.system.Name(), c.Spec.World)
	c.printNodes(ctx)
	c.printf(`Type "help" for the commands. Ctrl-C or the end of the input removes the cluster.`)
	return nil
}

// finishStep completes the step in progress, if there is one.
func (c *Console) finishStep(ctx context.Context, result error) {
	if len(c.pending) == 0 {
		return
	}

	current := c.pending[0]
	c.pending = c.pending[1:]
	if err := current.done(ctx, result); err != nil {
		c.pending = nil
		c.complain(err)
	}
}

func (c *Console) prompt(ctx context.Context) (string, error) {
	// The select below could otherwise choose a waiting line.
	if err := ctx.Err(); err != nil {
		return "", err
	}

	if !c.Echo {
		fmt.Fprint(c.Out, "> ")
	}

	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case line, ok := <-c.lines:
		if !ok {
			return "", cmp.Or(ctx.Err(), errEnd)
		}
		if c.Echo && line != "" {
			c.printf("> %s", textfmt.Clip(line, 200))
		}
		return line, nil
	}
}

// printf prints a line, whose arguments may be foreign text.
func (c *Console) printf(format string, args ...any) {
	fmt.Fprintln(c.Out, textfmt.Terminal(fmt.Sprintf(format, args...)))
}

func (c *Console) complain(err error) {
	if err != nil {
		c.refused++
		c.printf("error: %v", err)
	}
}
