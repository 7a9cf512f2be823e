package console

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

func (c *Console) put(ctx context.Context, args []string) error {
	value := args[2]
	if value == "" {
		return errors.New("an empty value reads as an absent key: use delete")
	}

	return c.operate(args, "write", value, func(node int, key string) (string, error) {
		return value, c.cluster.put(ctx, node, key, value)
	})
}

func (c *Console) get(ctx context.Context, args []string) error {
	return c.operate(args, "read", "", func(node int, key string) (string, error) {
		return c.cluster.get(ctx, node, key)
	})
}

func (c *Console) delete(ctx context.Context, args []string) error {
	if !c.Spec.Subject.Deletes {
		return fmt.Errorf("the clients of %s cannot delete keys", c.Spec.Subject.Name)
	}

	return c.operate(args, "delete", "", func(node int, key string) (string, error) {
		return "", c.cluster.delete(ctx, node, key)
	})
}

// operate performs an operation on the node and the key in args, records it, and prints its outcome.
func (c *Console) operate(args []string, f, input string, perform func(node int, key string) (string, error)) error {
	node, err := c.node(args[0])
	if err != nil {
		return err
	}

	if !c.cluster.holdsData(node) {
		return fmt.Errorf("%s has the role %s, which serves no clients", nodeName(node), harness.RoleOf(c.cluster.roles, node).Name)
	}
	if c.keepsSiblings() {
		return errors.New("a key of this setting has several values and a context, which these commands lack: use curl")
	}

	op := operation{f: f, node: node, key: args[1], input: input, start: c.cluster.world.Now()}
	op.output, op.err = perform(node, op.key)
	op.end = c.cluster.world.Now()
	if errors.Is(op.err, errNoTexts) {
		return errNoTexts
	}

	// A value that nobody typed shows that a request was a write, whatever it looked like.
	op.shared = c.cluster.others.mayHaveChanged(op.key, c.cluster.writesByGET || c.journal.isForeign(op))
	if op.err != nil {
		op.errorText = c.cluster.errorText(node, op.err)
	}
	c.journal = append(c.journal, op)

	switch {
	case op.err == nil && f == "read":
		c.printf("%s", quote(op.output))
	case op.err == nil:
		c.printf("ok")
	case op.failed():
		c.printf("failed: %s", op.errorText)
	default:
		c.printf("unknown, so it may still take effect: %s", op.errorText)
	}
	return nil
}

func (c *Console) keepsSiblings() bool {
	setting, err := c.Spec.Subject.Setting(c.Spec.Setting)
	return err == nil && setting.Workload == "siblings"
}

// failed reports whether the operation has certainly changed nothing.
func (op operation) failed() bool {
	return op.err != nil && (op.f == "read" || harness.IsDefinite(op.err))
}

func (c *Console) replicas(ctx context.Context, args []string) error {
	for _, node := range c.cluster.known() {
		replica := c.cluster.describeReplica(ctx, node, args[0])
		if ctx.Err() != nil { // Every node then appears to be down.
			break
		}
		c.printf("  %s  %s", nodeName(node), replica)
	}
	return nil
}
