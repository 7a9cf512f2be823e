package redis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// inspectBatch is the number of keys in one pipeline.
const inspectBatch = 256

// Inspect implements [driver.Driver].
func (d Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	inspect := d.inspectInBatches
	if d.hasOwnCommands() || d.Local != "" || d.Requests != (driver.Requests{}) {
		if t := harness.DataTypeOf(ctx); t == harness.TypeRegister || t == harness.TypeSet || t == harness.TypeCounter {
			inspect = d.inspectByTable
		}
	}

	held, err := inspect(ctx, c, node, keys)
	if _, follows := harness.IsNotLeader(d.markNotLeader(err, c, node)); follows {
		return nil, fmt.Errorf("a follower does not show its own data: %w", errors.ErrUnsupported)
	}
	return held, err
}

func (d Driver) inspectByTable(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	client, err := d.connect(ctx, c, node, d.dialReadOnly)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	return client.Inspect(ctx, keys)
}

// inspectInBatches is for Redis's own commands, which can be pipelined, and which also reach lists.
func (d Driver) inspectInBatches(
	ctx context.Context, c driver.Cluster, node int, keys []string,
) ([]harness.Replica, error) {
	cn, err := d.dialReadOnly(ctx, c, node)
	if err != nil {
		return nil, err
	}
	defer cn.close()
	size := inspectBatch
	if d.Commands == basic {
		size = 1 // a small server may not expect pipelines
	}
	held := make([]harness.Replica, 0, len(keys))
	for batch := range slices.Chunk(keys, size) {
		placed := make([]string, len(batch))
		for i, key := range batch {
			placed[i] = d.place(key)
		}
		part, err := cn.inspect(ctx, placed)
		if err != nil {
			return nil, err
		}
		held = append(held, part...)
	}
	return held, nil
}

// inspect reads the keys as strings, then the rest as lists, then the rest as sets. ASK is an error, because
// the replicas of a slot cannot be compared while it migrates.
func (c *conn) inspect(ctx context.Context, keys []string) ([]harness.Replica, error) {
	held, pending := make([]harness.Replica, len(keys)), make([]int, len(keys))
	for i := range pending {
		pending[i] = i
	}
	for _, read := range []command{cmd("GET"), cmd("LRANGE", 0, -1), cmd("SMEMBERS")} {
		var commands []command
		for _, i := range pending {
			commands = append(commands, command{read.name, append([]any{keys[i]}, read.args...)})
		}
		replies, err := c.exchange(ctx, commands...)
		if err != nil {
			return nil, err
		}
		var rest []int
		for j, i := range pending {
			if hasPrefix(replyError(replies[j]), "WRONGTYPE") {
				rest = append(rest, i)
			} else if c.clustered && hasPrefix(replyError(replies[j]), "MOVED") {
				held[i].Elsewhere = true
			} else if held[i], err = asReplica(ctx, read.name, keys[i], replies[j]); err != nil {
				return nil, fmt.Errorf("%s %s: %w", read.name, keys[i], err)
			}
		}
		if pending = rest; pending == nil {
			return held, nil
		}
	}
	return nil, fmt.Errorf("the key %s is not a string, a list or a set", keys[pending[0]])
}

func asReplica(ctx context.Context, command, key string, reply any) (r harness.Replica, err error) {
	if command == "GET" {
		text, err := asText(reply, nil)
		replylog.NoteStored(ctx, text)
		kv.HeldFor(&r, key, text)
		return r, err
	}
	r.Values, err = asList(reply, nil)
	if r.Present = r.Values != nil; command == "SMEMBERS" {
		slices.Sort(r.Values)
	}
	return r, err
}

// reportedConfig are the parameters that decide what survives a fault.
var reportedConfig = []string{
	"appendonly", "appendfsync", "save", "min-replicas-to-write", "min-replicas-max-lag", "replica-serve-stale-data", "maxmemory-policy",
}

// Version implements [driver.Versioned].
func (d Driver) Version(ctx context.Context, c driver.Cluster, node int) (string, error) {
	if d.commands() == basic || !c[node].Serves && !d.isSentinel(c[node]) {
		return "", errors.ErrUnsupported
	}
	cn, err := d.dial(ctx, c, node)
	if err != nil {
		return "", err
	}
	defer cn.close()
	info, err := redigo.String(cn.do(ctx, cmd("INFO", "server")))
	if hasPrefix(err, "ERR unknown command", "NOPERM") {
		return "", errors.ErrUnsupported
	} else if err != nil {
		return "", err
	}
	var versions []string // a fork reports its own beside the compatible one
	for line := range strings.Lines(info) {
		if product, version, ok := strings.Cut(strings.TrimSpace(line), "_version:"); ok && product != "gcc" {
			versions = append(versions, product+" "+version)
		}
	}
	text := strings.Join(versions, ", ")
	for _, name := range reportedConfig {
		// Sentinels have no CONFIG, and it may be disabled.
		if config, _ := redigo.Strings(cn.do(ctx, cmd("CONFIG", "GET", name))); len(config) == 2 {
			text += fmt.Sprintf("\n%s %q", name, config[1])
		}
	}
	return text, nil
}
