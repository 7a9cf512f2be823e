package harness

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A Versioned is a [System] that reports which software its nodes run. A run directory keeps the
// answers, so that it can serve as a bug report.
type Versioned interface {
	System
	// Version returns the version of a ready node. It may be followed by lines of configuration, and
	// must not contain secrets. The error is [errors.ErrUnsupported] for a node that cannot be asked.
	Version(ctx context.Context, w World, node int) (string, error)
}

// NodeVersion is what a [Versioned] system reported about a node.
type NodeVersion struct {
	Node int `json:"node"`
	// Start is the answer before the load. It is empty for a node that joined later or did not answer.
	Start string `json:"start,omitempty"`
	// End is the answer at the end of the run, if there was one and it differs from Start.
	End string `json:"end,omitempty"`
}

const (
	versionTimeout = 10 * time.Second
	maxVersion     = 64 << 10 // characters
)

// versionLog collects [Account.Versions].
type versionLog struct {
	*env
	roster *roster

	byNode []NodeVersion
}

// ask records the version of every member. A node that does not answer does not fail the run.
func (l *versionLog) ask(ctx context.Context, atEnd bool) {
	system, ok := l.world.System().(Versioned)
	if !ok {
		return
	}
	if l.byNode == nil {
		l.byNode = make([]NodeVersion, l.world.Nodes()+l.world.Spares())
	}
	members := l.roster.members()
	err := l.world.Await(ctx, func(ctx context.Context) error {
		ctx, cancel := l.world.Timeout(ctx, versionTimeout)
		defer cancel()
		return l.world.All(ctx, len(members), func(ctx context.Context, i int) error {
			v := &l.byNode[members[i]]
			l.steps.Add(1)
			text, err := system.Version(ctx, l.world, members[i])
			text = textfmt.Clip(strings.TrimSpace(l.secrets.Text(text)), maxVersion)
			switch {
			case errors.Is(err, errors.ErrUnsupported):
			case err != nil:
				return err
			case !atEnd:
				v.Start = text
			case text != v.Start:
				v.End = text
			}
			return nil
		})
	})
	if err != nil && !atEnd && ctx.Err() == nil { // at the end, the claims report a node that is down
		l.warn("the version of a node could not be read: %s", l.errorText(err))
	}
}

// known returns the versions of the nodes that answered.
func (l *versionLog) known() (known []NodeVersion) {
	for node, v := range l.byNode {
		if v != (NodeVersion{}) {
			v.Node = node
			known = append(known, v)
		}
	}
	return known
}
