package kvdriver

import (
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/internal/request"
)

// NotLeader compiles the option not-leader. It returns nil for "".
func NotLeader(pattern string) (*regexp.Regexp, error) {
	compiled, err := request.Pattern(pattern)
	if err != nil {
		return nil, request.Mistake("not-leader", "%w", err)
	}
	if compiled != nil && compiled.MatchString("200 OK: ") {
		return nil, request.Mistake("not-leader", "%q also matches a success", pattern)
	}
	return compiled, nil
}

// LeaderIn returns the only other node that a node's answer names, or -1.
func LeaderIn(answer string, c driver.Cluster, node int) int {
	others := slices.DeleteFunc(c.NamedIn(answer), func(n int) bool { return n == node })
	if len(others) != 1 {
		return -1
	}
	return others[0]
}
