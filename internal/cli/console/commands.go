package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/nemesis"
)

// A command is a line of the help, and its implementation.
type command struct {
	// usage is the name and the arguments. Those in brackets are optional, and "…" repeats the last.
	usage, help string
	perform     func(c *Console, ctx context.Context, args []string) error
}

func (k command) name() string { return strings.Fields(k.usage)[0] }

// arguments parses the text after the command's name. A VALUE is the rest of the line.
func (k command) arguments(text string) ([]string, error) {
	all := strings.Fields(k.usage)[1:]
	args, err := splitWords(text, slices.Index(all, "VALUE")+1)
	if err != nil {
		return nil, err
	}

	required := len(all) - strings.Count(k.usage, "[")
	if len(args) < required || (len(args) > len(all) && !strings.Contains(k.usage, "…")) {
		return nil, fmt.Errorf("usage: %s (%s)", k.usage, k.help)
	}
	return args, nil
}

func commands() []command {
	return []command{
		{"put NODE KEY VALUE", "write a value through a node, as in: put n0 greeting hello", (*Console).put},
		{"get NODE KEY", "read a key through a node", (*Console).get},
		{"delete NODE KEY", "delete a key through a node", (*Console).delete},
		{"replicas KEY", "show each node's own copy of a key", (*Console).replicas},
		{"isolate NODE…", "cut nodes off from the others; clients still reach them", (*Console).isolate},
		{"clock NODE OFFSET", "move a node's wall clock, as in: clock n1 -1h", (*Console).skew},
		{"restart NODE", "start a killed node again", (*Console).restart},
		{"heal [NODE]", "end all faults, or those of one node", (*Console).heal},
		{"check [CLAIM…]", "check the operations so far; the default is linearizable and no-stale-read", (*Console).check},
		{"nodes", "list the nodes, their addresses and the active faults", (*Console).nodes},
		{"sleep DURATION", "wait, as in: sleep 2s", (*Console).sleep},
		{"help", "print this list", (*Console).help},
		{"quit", "remove the cluster", (*Console).quit},
	}
}

const faultsHelp = `Most faults of --nemesis are commands too, with spaces or colons between its words:
  kill n1, pause n1, partition n2, join, leave n0, link delay 50ms n0-n1`

// synonyms are other words that people try for a command or a fault.
var synonyms = map[string]string{
	"set": "put", "write": "put", "read": "get", "del": "delete", "skew": "clock", "clock-skew": "clock",
	"crash": "kill", "add": "join", "remove": "leave", "resume": "heal", "status": "nodes", "exit": "quit",
}

// perform executes a line. It may leave steps for the runner in c.pending.
func (c *Console) perform(ctx context.Context, line string) error {
	if len(line) > longestLine {
		return fmt.Errorf("the line has more than %s bytes", textfmt.Count(longestLine))
	}
	words := strings.Fields(line)
	if len(words) == 0 || strings.HasPrefix(line, "#") {
		return nil
	}

	name := strings.ToLower(words[0])
	if meant, ok := synonyms[name]; ok {
		name = meant
	}

	var names []string
	for _, k := range commands() {
		names = append(names, k.name())
		if k.name() != name {
			continue
		}

		_, text, _ := strings.Cut(line, words[0])
		args, err := k.arguments(text)
		if err != nil {
			return err
		}
		return k.perform(c, ctx, args)
	}

	kind, _, _ := strings.Cut(name, ":")
	for _, known := range nemesis.Kinds() {
		names = append(names, known.Name)
		if known.Name == kind {
			return c.inject(ctx, name, words[1:])
		}
	}

	if meant := textfmt.Nearest(kind, names); meant != "" {
		return fmt.Errorf("unknown command %.40q: did you mean %s?", words[0], meant)
	}
	return fmt.Errorf(`unknown command %.40q: type "help" for a list`, words[0])
}

// node parses "n2" or "2".
func (c *Console) node(word string) (int, error) {
	node, err := strconv.Atoi(strings.TrimPrefix(word, "n"))
	if err == nil && slices.Contains(c.cluster.known(), node) {
		return node, nil
	}

	var names []string
	for _, known := range c.cluster.known() {
		names = append(names, nodeName(known))
	}
	return 0, fmt.Errorf("%.40q is not a node: the nodes are %s", word, strings.Join(names, ", "))
}

func nodeName(node int) string { return "n" + strconv.Itoa(node) }

func (c *Console) nodes(ctx context.Context, _ []string) error {
	c.printNodes(ctx)
	for _, f := range c.faults.active() {
		c.printf("active fault: %s", f.entry)
	}
	return nil
}

func (c *Console) printNodes(ctx context.Context) {
	for _, node := range c.cluster.known() {
		columns := []string{nodeName(node), c.cluster.address(node)}
		if len(c.cluster.roles) > 1 {
			columns = append(columns, harness.RoleOf(c.cluster.roles, node).Name)
		}
		if !c.cluster.isUp(ctx, node) {
			state := "(down)"
			if c.cluster.hasLeft(node) {
				state = "(left the cluster)"
			} else if c.hasCrashed(ctx, node) {
				state = "(crashed)"
			}
			columns = append(columns, state)
		}
		c.printf("  %s", strings.Join(columns, "  "))
	}
}

func (c *Console) sleep(ctx context.Context, args []string) error {
	d, err := time.ParseDuration(args[0])
	if err != nil {
		return errors.New("a duration needs a unit, as in: sleep 2s")
	}
	ctxwait.Sleep(ctx, d)
	return nil
}

func (c *Console) help(context.Context, []string) error {
	for _, k := range commands() {
		c.printf("  %-20s %s", k.usage, k.help)
	}
	c.printf("%s", faultsHelp)
	return nil
}

func (c *Console) quit(context.Context, []string) error { return errEnd }
