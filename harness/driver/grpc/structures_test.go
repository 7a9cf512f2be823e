package grpc

import (
	"net"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
)

const structuresProto = `syntax = "proto3";
package crdt;
service Store {
  rpc Change(Request) returns (Reply);
  rpc Show(Request) returns (Reply);
  rpc Empty(Request) returns (Reply);
}
message Request { string key = 1; int64 value = 2; }
message Reply { repeated int64 members = 1; int64 total = 2; }`

// serveStructures starts a server whose method Show returns the members 4 and 5 and the total -2. Each reply has the
// name of its method as the session token. The channel receives the token of each request.
func serveStructures(t *testing.T, d Driver) (driver.Cluster, <-chan string) {
	files, err := d.checkedSchema()
	require.NoError(t, err)

	tokens := make(chan string, 10)
	g := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		path, _ := grpc.MethodFromServerStream(stream)
		method, err := files.method(path)
		if err != nil {
			return err
		}
		if err := stream.RecvMsg(dynamicpb.NewMessage(method.Input())); err != nil {
			return err
		}
		tokens <- strings.Join(metadata.ValueFromIncomingContext(stream.Context(), "session"), ",")

		reply := dynamicpb.NewMessage(method.Output())
		if method.Name() == "Show" {
			if err := protojson.Unmarshal([]byte(`{"members": [4, 5], "total": -2}`), reply); err != nil {
				return err
			}
		}
		stream.SetTrailer(metadata.Pairs("session", string(method.Name())))
		return stream.SendMsg(reply)
	}))

	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go func() { _ = g.Serve(l) }()
	t.Cleanup(g.Stop)
	return driver.Cluster{{Addr: l.Addr().String(), Serves: true}}, tokens
}

func TestSetsCountersAndSessions(t *testing.T) {
	const change = `crdt.Store/Change {"key": "{key}", "value": {value}}`
	const show, empty = `crdt.Store/Show {"key": "{key}"}`, `crdt.Store/Empty {"key": "{key}"}`
	d := Driver{Protos: []string{"crdt.proto"}, Read: "none", Requests: driver.Requests{
		Set:           driver.Set{Add: change, Read: show, Local: empty, Value: "members"},
		Counter:       driver.Counter{Add: change, Read: show, Local: empty, Value: "total"},
		SessionHeader: "Session",
	}}
	d, err := d.Compile(fstest.MapFS{"crdt.proto": {Data: []byte(structuresProto)}}.ReadFile)
	require.NoError(t, err)

	cluster, tokens := serveStructures(t, d)
	client, err := d.Open(t.Context(), cluster, 0)
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })

	session := harness.WithSession(t.Context(), new(harness.Session))
	sets := harness.WithDataType(session, harness.TypeSet)
	counters := harness.WithDataType(session, harness.TypeCounter)

	require.NoError(t, client.Invoke(sets, "s1", &history.Op{F: history.Add, Arg: 4}))
	members, err := client.(harness.Lister).InvokeAll(sets, "s1", &history.Op{F: history.ReadAll})
	require.NoError(t, err)
	require.Equal(t, history.List{4, 5}, members)

	read := history.Op{F: history.Read}
	require.NoError(t, client.Invoke(counters, "n1", &read))
	require.EqualValues(t, -2, read.Out)
	require.Equal(t, []string{"", "Change", "Show"}, []string{<-tokens, <-tokens, <-tokens})

	// Protocol buffers omit an empty list and a total of zero.
	for _, dataType := range []harness.DataType{harness.TypeSet, harness.TypeCounter} {
		replicas, err := d.Inspect(harness.WithDataType(t.Context(), dataType), cluster, 0, []string{"k1"})
		require.NoError(t, err)
		require.Len(t, replicas, 1)
		require.False(t, replicas[0].Present)
	}
}
