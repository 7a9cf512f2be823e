package kvdriver

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness/driver"
)

var onlyCodes = regexp.MustCompile(`^[0-9|]+$`)

// NotLeader compiles the option not-leader. It returns nil for "".
func NotLeader(pattern string) (*regexp.Regexp, error) {
	if pattern == "" {
		return nil, nil
	}
	if onlyCodes.MatchString(pattern) { // The same digits may occur in a value or an address.
		pattern = `^(` + pattern + `)\b`
	}

	compiled, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("not-leader: %w", err)
	}
	if compiled.MatchString("200 OK: ") {
		return nil, fmt.Errorf("not-leader: %q also matches a success", pattern)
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
