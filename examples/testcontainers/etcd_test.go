//go:build chaos

// These tests start their own containers with testcontainers-go, and pass them to assay. They build their images
// from Debian's etcd-server, redis-server and postgresql; any other image works in the same way.
package testcontainers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/network"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/internal/dev/testutil/localimage"
	"github.com/assay-chaos/assay/subject/adopt"
)

func TestEtcdKeepsItsPromises(t *testing.T) {
	t.Parallel()
	etcd := adopt.Subject(t, adopt.Config{Driver: etcdAPI, Port: 2379}, startEtcd(t)...)
	assay.Test(t, etcd, "register", assay.Nemesis("partition,pause,kill,clock"))
}

// A serializable read asks no other member, so an isolated member misses a write.
func TestSerializableReadsAreStale(t *testing.T) {
	t.Parallel()
	serializable := etcdAPI
	serializable.Read = etcdAPI.Local
	etcd := adopt.Subject(t, adopt.Config{Driver: serializable, Port: 2379}, startEtcd(t)...)
	assay.Script(t, etcd, func(c *assay.Cluster) {
		c.Isolate(2)
		written := func() bool { return c.Node(0).Put("k", "new") == nil }
		require.Eventually(t, written, time.Minute, 100*time.Millisecond, "the others may have to elect a leader")
		value, err := c.Node(2).Get("k")
		require.NoError(t, err)
		require.Empty(t, value)
	}, assay.Breaks("linearizable"))
}

var etcdAPI = http.Driver{
	Read:  `POST /v3/kv/range {"key": "{key}"}`,
	Local: `POST /v3/kv/range {"key": "{key}", "serializable": true}`,
	Write: `POST /v3/kv/put {"key": "{key}", "value": "{value}"}`,
	Value: "kvs.0.value", Base64: true, OmitsEmpty: true,
}

// startEtcd starts three members. Nothing in it is specific to assay.
func startEtcd(t *testing.T) (members []testcontainers.Container) {
	image := localimage.Of(t, "etcd")
	peers, err := network.New(t.Context())
	require.NoError(t, err)
	testcontainers.CleanupNetwork(t, peers)
	for _, name := range []string{"a", "b", "c"} {
		member, err := testcontainers.Run(t.Context(), image,
			network.WithNetwork([]string{name}, peers),
			testcontainers.WithExposedPorts("2379/tcp"),
			testcontainers.WithHostConfigModifier(localimage.KeepLocal("2379/tcp")),
			testcontainers.WithCmd("etcd", "--name", name, "--data-dir", "/data",
				"--initial-cluster", "a=http://a:2380,b=http://b:2380,c=http://c:2380",
				"--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", "http://"+name+":2380",
				"--listen-client-urls", "http://0.0.0.0:2379", "--advertise-client-urls", "http://"+name+":2379"))
		testcontainers.CleanupContainer(t, member)
		require.NoError(t, err)
		members = append(members, member)
	}
	return members
}
