package exec

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
)

// Leader implements [driver.Leader].
func (d Driver) Leader(ctx context.Context, c driver.Cluster, node int) (int, error) {
	r, err := d.ask(ctx, c, node, request{Op: "leader"})
	switch {
	case err != nil:
		return -1, err
	case r.Self.text != "":
		return -1, harness.LeaderIDs{Own: r.Self.text, Leader: r.Leader.text}
	case r.Leads != nil && *r.Leads:
		return node, nil
	case r.Leads != nil:
		return -1, errors.New("does not lead")
	case r.Leader.text == "":
		return -1, nil
	}
	if leader, err := strconv.Atoi(r.Leader.text); err == nil && leader < len(c) {
		return leader, nil
	}
	if leader := c.Find(r.Leader.text); leader >= 0 {
		return leader, nil
	}
	return -1, fmt.Errorf(`the client %s reports the leader %.100q: want 0 to %d, a host name or null, `+
		`or the node's own identifier in "self"`, d.name(), r.Leader.text, len(c)-1)
}
