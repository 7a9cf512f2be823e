package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/location"
	"github.com/assay-chaos/assay/harness/internal/redirect"
)

// followQuery sends a query to the node, and then to each node that the answers refer to.
func (t Target) followQuery(ctx context.Context, d driver.Querier, request string) (string, error) {
	answer, err := d.Query(ctx, t.Nodes, t.Node, request)
	for range location.MostRedirects {
		leader, refused := harness.IsNotLeader(err)
		if refused && leader >= 0 && leader < len(t.Nodes) && leader != t.Node {
			t.Node = leader
		} else if !hasMoved(err) {
			break
		}
		answer, err = d.Query(redirect.With(ctx, redirect.TargetOf(err)), t.Nodes, t.Node, request)
	}
	return answer, err
}

// hasMoved reports whether a query can safely be repeated at another path of the same node.
func hasMoved(err error) bool {
	e, ok := errors.AsType[*redirect.Error](err)
	return ok && e.Local && (harness.IsDefinite(err) || strings.HasPrefix(e.Request, http.MethodGet+" "))
}

// destination returns the node at a location, and the address at which this process reaches that port. from is the
// address that has sent the redirect.
func (t Target) destination(to location.Location, from string) (_ Target, addr string, err error) {
	if to.Relative {
		return t, from, nil
	}

	node := to.Node(t.Nodes.Find)
	if node < 0 {
		return t, "", fmt.Errorf("%q is no node's address", to.Authority)
	}

	t.Node = node
	if to.Port == t.Nodes[node].Port {
		return t, t.Nodes[node].Addr, nil
	}
	addr, err = t.Addr(to.Port)
	return t, addr, err
}

// keepsMethod reports whether a redirect asks for the same request again, whatever its method.
func keepsMethod(status int) bool {
	return status == http.StatusTemporaryRedirect || status == http.StatusPermanentRedirect
}
