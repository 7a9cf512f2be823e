package http

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
)

// redirects are the statuses that send a request elsewhere. 303 sends only for the result of one.
var redirects = []int{
	http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect,
}

// leaderAnswers recognizes the answers with which a node refers to the leader.
type leaderAnswers struct {
	cluster  driver.Cluster
	node     int
	declared *regexp.Regexp // may be nil
}

// screen implements httpkv.API.Screen. A location only selects a node, so no request ever leaves the cluster.
func (l leaderAnswers) screen(r *http.Response, body []byte, failure error) error {
	location, _ := r.Location()
	redirected := failure != nil && location != nil && slices.Contains(redirects, r.StatusCode) &&
		!strings.HasPrefix(r.Header.Get("Location"), "/")
	if redirected {
		if leader := l.nodeAt(location); leader >= 0 {
			return harness.NotLeader(fmt.Errorf("%w (redirected to n%d)", failure, leader), leader)
		}
	}

	if l.declared != nil {
		if answer := r.Status + ": " + strings.TrimSpace(string(body)); l.declared.MatchString(answer) {
			if failure == nil {
				failure = errors.New(answer)
			}
			return harness.NotLeader(failure, kvdriver.LeaderIn(answer, l.cluster, l.node))
		}
	}

	if redirected {
		return fmt.Errorf("%w (not redirected, because %q is no node's address for clients)", failure, location.Host)
	}
	return nil
}

// nodeAt returns the node that serves clients at a location, or -1. No real client could follow a redirect to another
// port, such as that of the replication protocol.
func (l leaderAnswers) nodeAt(location *url.URL) int {
	node := l.cluster.Find(location.Hostname())
	if node < 0 || l.cluster[node].Port == 0 {
		return node
	}

	port := cmp.Or(location.Port(), defaultPorts[location.Scheme])
	if port != strconv.Itoa(l.cluster[node].Port) {
		return -1
	}
	return node
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}
