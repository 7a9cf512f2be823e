package http

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/internal/location"
	"github.com/assay-chaos/assay/harness/internal/redirect"
)

// leaderAnswers recognizes the answers with which a node refers to the leader.
type leaderAnswers struct {
	cluster  driver.Cluster
	node     int
	declared *regexp.Regexp // may be nil
}

// screen implements httpkv.API.Screen. The host of a location only selects a node, so no request ever leaves the
// cluster.
func (l leaderAnswers) screen(r *http.Response, body []byte, failure error) error {
	to, redirected := location.Of(r)
	redirected = redirected && failure != nil
	if redirected && !to.Relative {
		if node := l.nodeAt(to); node >= 0 {
			return l.redirected(r.Request, node, to.URI, failure)
		}
	}

	// A redirect that names no node may be the declared refusal.
	if l.declared != nil {
		if answer := r.Status + ": " + strings.TrimSpace(string(body)); l.declared.MatchString(answer) {
			if failure == nil {
				failure = errors.New(answer)
			}
			return harness.NotLeader(failure, kvdriver.LeaderIn(answer, l.cluster, l.node))
		}
	}

	if redirected && to.Relative {
		return l.redirected(r.Request, l.node, to.URI, failure)
	}
	if redirected {
		return fmt.Errorf("%w (not redirected, because %q is no node's address for clients)", failure, to.Authority)
	}
	return nil
}

// redirected returns the error for a request that was sent on to a URI at a node.
func (l leaderAnswers) redirected(request *http.Request, node int, uri string, failure error) error {
	e := &redirect.Error{Target: redirect.Target{URI: uri}}
	e.Local = node == l.node && uri != request.URL.RequestURI()
	if e.Local { // Such a node may well lead.
		e.Err = fmt.Errorf("%w (redirected to %s)", failure, uri)
		return e
	}

	e.Err = fmt.Errorf("%w (redirected to n%d)", failure, node)
	return harness.NotLeader(e, node)
}

// nodeAt returns the node that serves clients at a location, or -1. No real client could follow a redirect to another
// port, such as that of the replication protocol.
func (l leaderAnswers) nodeAt(to location.Location) int {
	node := to.Node(l.cluster.Find)
	if node >= 0 && l.cluster[node].Port != 0 && l.cluster[node].Port != to.Port {
		return -1
	}
	return node
}
