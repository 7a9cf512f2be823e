// Package journal is a subject for the program world: a small key-value server with planted storage bugs.
package journal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/subject"
)

// Subject returns the server with one of the bugs that its source names, or with "none".
func Subject(bug string) *subject.Subject {
	return &subject.Subject{Name: "journal",
		Settings: []subject.Setting{{Name: "default", System: journal{bug}, Nodes: 1}}}
}

const server = "github.com/assay-chaos/assay/internal/dev/testutil/journal/testdata/server"

type journal struct{ bug string }

func (journal) Name() string                        { return "journal" }
func (journal) Program() program.Program            { return program.Program{Package: server} }
func (journal) Ready(context.Context, string) error { return errors.ErrUnsupported }

func (j journal) Container(int, []node.Peer) node.Container {
	return node.Container{Cmd: []string{j.bug}, Ports: []int{80}, DataDir: "/data"}
}

func (journal) Serves(ctx context.Context, w *program.World, node int) error {
	return client{w, node}.Invoke(ctx, "ready", &history.Op{F: history.Read})
}

func (journal) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return client{w.(*program.World), node}, nil
}

func (journal) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type client struct {
	w    *program.World
	node int
}

func (client) Close() error { return nil }

func (c client) Invoke(ctx context.Context, key string, op *history.Op) error {
	conn, err := c.w.Dial(ctx, c.w.Addr(c.node))
	if err != nil {
		return err
	}
	defer conn.Close()
	if op.F == history.Write {
		key += " " + op.Arg.String()
	}
	if _, err := fmt.Fprintln(conn, key); err != nil {
		return err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	if value, absent := strconv.ParseInt(strings.TrimSpace(line), 10, 64); absent == nil && op.F == history.Read {
		op.Out = history.Value(value)
	}
	return err
}
