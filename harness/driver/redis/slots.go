package redis

import (
	"context"
	"fmt"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/domain/runkey"
)

const slotCount = 16384

// homeTag is the hash tag of the home slot, whose primary is the leader of a Redis Cluster.
const homeTag = "{assay}"

// place returns the name under which a key is stored. In a Redis Cluster, two groups of keys go to the
// home slot: those of the transactional workloads, which begin with k, because a transaction cannot span
// slots; and those with an even number, so that the leader serves a part of every workload. Other keys
// spread over the shards. The result depends only on the name, so all operations on a key agree on it.
func (d Driver) place(key string) string {
	if d.Topology != clustered || key == "" || strings.Contains(key, "{") {
		return key
	}
	if strings.HasPrefix(runkey.Trim(key), "k") || strings.Contains("02468", key[len(key)-1:]) {
		return homeTag + key
	}
	return key
}

// slotOf returns the slot of a key: the CRC-16/XMODEM of its hash tag, or of the whole key if it has none.
func slotOf(key string) int {
	_, rest, _ := strings.Cut(key, "{")
	if tag, _, closed := strings.Cut(rest, "}"); closed && tag != "" {
		key = tag
	}
	var crc uint16
	for _, b := range []byte(key) {
		crc ^= uint16(b) << 8
		for range 8 {
			crc = crc<<1 ^ (crc>>15)*0x1021
		}
	}
	return int(crc) % slotCount
}

// A slotMap is one node's view of which primary serves each slot.
type slotMap []slotRange

type slotRange struct{ first, last, primary int }

// primaryOf returns the node that serves a key, or -1.
func (m slotMap) primaryOf(key string) int {
	slot := slotOf(key)
	for _, r := range m {
		if r.first <= slot && slot <= r.last {
			return r.primary
		}
	}
	return -1
}

// slots asks a node for its slot map.
func (d Driver) slots(ctx context.Context, c driver.Cluster, node int) (slotMap, error) {
	ranges, err := redigo.Values(d.ask(ctx, c, node, cmd("CLUSTER", "SLOTS")))
	if err != nil {
		return nil, err
	}
	m := make(slotMap, len(ranges))
	for i, reply := range ranges {
		var primary []any
		fields, _ := reply.([]any)
		if _, err := redigo.Scan(fields, &m[i].first, &m[i].last, &primary); err != nil || len(primary) == 0 {
			return nil, fmt.Errorf("CLUSTER SLOTS at n%d returned %q: want a range and a primary", node, format(reply))
		}
		if m[i].primary, err = findEndpoint(c, node, format(primary[0])); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// findEndpoint is [find] for Redis Cluster, where an empty host means the node that was asked.
func findEndpoint(c driver.Cluster, asked int, host string) (int, error) {
	if host == "" {
		return asked, nil
	}
	return find(c, asked, host)
}
