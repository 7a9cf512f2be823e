package machine

import (
	"context"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero/experimental/wazerotest"

	"github.com/assay-chaos/assay/harness"
)

// caller makes host calls as a program does. Its descriptors are the file of its writer, the
// root directory and a socket for datagrams. Its memory begins with a list of one buffer, which
// is the byte at letter.
type caller struct {
	writer
	module *wazerotest.Module
	memory memory
	args   []uint64
}

// Places in a caller's memory.
const letter, answer = 8, 16

func newCaller(t *testing.T) *caller {
	m := wazerotest.NewMemory(wazerotest.PageSize)
	c := &caller{writer: newWriter(t), module: wazerotest.NewModule(m), memory: m.Bytes}
	copy(c.memory, []byte{letter, 0, 0, 0, 1, 0, 0, 0, 'a'})
	udp, e := c.p.m.openDatagrams(c.p, netip.AddrPortFrom(anywhere, 80), netip.AddrPort{})
	require.Equal(t, success, e)
	c.p.files, c.p.env, c.p.behind = []file{c.f, &openFile{inode: c.p.m.disk.root}, udp}, []string{"a=1"}, never
	c.p.yield = func(struct{}) bool { return true }
	c.write("a", 0)
	return c
}

func (c *caller) call(name string, args ...uint64) errno {
	i := slices.IndexFunc(hostCalls, func(h hostCall) bool { return h.name == name })
	stack := slices.Clone(args)
	hostCalls[i].function(uint64(i))(context.WithValue(c.t.Context(), processKey{}, c.p), c.module, stack)
	return errno(stack[0])
}

// Two calls that differ in one thing have different hashes.
func TestTrailSeesEachPartOfACall(t *testing.T) {
	otherLetter, otherFile := func(c *caller) { c.memory[letter]++ }, func(c *caller) { c.write("b", 0) }
	clock := func(monotonic bool) func(*caller) {
		return func(c *caller) { c.p.m.SetClock(harness.Clock{Offset: time.Second, Monotonic: monotonic}) }
	}
	for part, x := range map[string]struct {
		call   string
		args   []uint64
		change func(*caller)
	}{
		"time":            {"munmap", []uint64{0}, func(c *caller) { c.p.now++ }},
		"machine":         {"munmap", []uint64{0}, func(c *caller) { c.p.m.index++ }},
		"argument":        {"munmap", []uint64{0}, func(c *caller) { c.args[0]++ }},
		"result":          {"fd_sync", []uint64{0}, func(c *caller) { c.fail("", harness.DiskSync) }},
		"bytes written":   {"fd_write", []uint64{0, 0, 1, answer}, otherLetter},
		"bytes read":      {"fd_read", []uint64{0, 0, 1, answer}, otherFile},
		"bytes mapped":    {"mmap", []uint64{0, answer, 1, 0}, otherFile},
		"datagram":        {"sendto", []uint64{2, letter, 1, answer, 80}, otherLetter},
		"path":            {"path_unlink_file", []uint64{1, letter, 1}, otherLetter},
		"wall clock":      {"clock_time_get", []uint64{realtime, 0, answer}, clock(false)},
		"monotonic clock": {"clock_time_get", []uint64{realtime + 1, 0, answer}, clock(true)},
		"environment":     {"environ_get", []uint64{0, answer}, func(c *caller) { c.p.env[0] = "a=2" }},
	} {
		hash := func(change func(*caller)) uint64 {
			c := newCaller(t)
			c.args = slices.Clone(x.args)
			change(c)
			c.call(x.call, c.args...)
			return c.p.c.Trail().Hash()
		}
		usual := hash(func(*caller) {})
		require.Equal(t, usual, hash(func(*caller) {}), part)
		require.NotEqual(t, usual, hash(x.change), part)
	}
}

func TestRunThatGoesOnHasParted(t *testing.T) {
	short, long := newCaller(t), newCaller(t)
	for _, c := range []*caller{short, long, long} {
		c.call("munmap", 0)
	}
	call, parted := short.p.c.Trail().Parted(long.p.c.Trail())
	require.True(t, parted)
	require.Equal(t, 1, call)
}
