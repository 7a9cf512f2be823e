package grpc

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/workloads"
)

const storeProto = `syntax = "proto3";
package kv;
import "google/protobuf/timestamp.proto";
import "google/protobuf/wrappers.proto";
service Store {
  rpc Get(Pair) returns (Reply);
  rpc Put(Pair) returns (Reply);
  rpc Watch(Pair) returns (stream Reply);
}
message Pair { string key = 1; string value = 2; bytes raw = 3; int64 version = 4; google.protobuf.Timestamp at = 5; }
enum Result { UNSPECIFIED = 0; OK = 1; }
message Reply {
  string value = 1; bool ok = 2; string problem = 3; repeated Pair all = 4;
  int64 version = 5; google.protobuf.Timestamp at = 6; Result result = 7; google.protobuf.StringValue wrapped = 8;
}`

func reflecting() Driver {
	return Driver{
		Read: `kv.Store/Get {"key": "{key}"}`, Write: `kv.Store/Put {"key": "{key}", "value": "{value}"}`,
		Value: "value", Succeeded: "ok", Error: "problem", Status: Status{Absent: []string{"not_found"}},
		RequestMetadata: map[string]map[string]string{"write": {"Level": "all"}},
	}
}

func described(t testing.TB) Driver {
	d := reflecting()
	d.Protos = []string{"kv.proto"}
	d, err := d.Compile(fstest.MapFS{"kv.proto": {Data: []byte(storeProto)}}.ReadFile)
	require.NoError(t, err)
	return d
}

// server stores every write. Some keys then get a reply that reports a failure.
type server struct {
	schema schema
	mu     sync.Mutex
	data   map[string]string
	writes int
	stop   func()
}

func (s *server) handle(_ any, stream grpc.ServerStream) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	path, _ := grpc.MethodFromServerStream(stream)
	m, err := s.schema.method(path)
	if err != nil {
		return status.Error(codes.Unimplemented, path)
	}
	in, out := dynamicpb.NewMessage(m.Input()), dynamicpb.NewMessage(m.Output())
	if err := stream.RecvMsg(in); err != nil {
		return err
	}
	key, reply := in.Get(m.Input().Fields().Get(0)).String(), m.Output().Fields()
	if m.Name() == "Get" {
		if s.data[key] == "" {
			return status.Error(codes.NotFound, key)
		}
		out.Set(reply.ByName("value"), protoreflect.ValueOf(s.data[key]))
		return stream.SendMsg(out)
	}
	s.data[key] = in.Get(m.Input().Fields().Get(1)).String()
	s.writes++
	hasLevel := len(metadata.ValueFromIncomingContext(stream.Context(), "level")) == 1
	out.Set(reply.ByName("ok"), protoreflect.ValueOf(hasLevel && key != "not-ok"))
	switch key {
	case "problem":
		out.Set(reply.ByName("problem"), protoreflect.ValueOf("no quorum"))
	case "unavailable":
		return status.Error(codes.Unavailable, "no quorum")
	case "after-headers":
		_ = stream.SendHeader(nil)
		return status.Error(codes.Unavailable, "no quorum")
	case "oversized":
		out.Set(reply.ByName("value"), protoreflect.ValueOf(strings.Repeat("x", 5<<20)))
	case "no-message":
		return nil
	case "crash":
		go s.stop()
		<-stream.Context().Done()
	case "invalid":
		return status.Error(codes.InvalidArgument, "bad key")
	}
	return stream.SendMsg(out)
}

func serve(t *testing.T, reflects bool) (*server, driver.Cluster) {
	files, err := described(t).checkedSchema()
	require.NoError(t, err)
	s := &server{schema: files, data: map[string]string{}}
	g := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		if path, _ := grpc.MethodFromServerStream(stream); path[:4] != "/kv." {
			return status.Error(codes.Unimplemented, path)
		}
		return s.handle(nil, stream)
	}))
	s.stop = g.Stop
	if reflects {
		registry := new(protoregistry.Files)
		for _, file := range files {
			require.NoError(t, registry.RegisterFile(file))
		}
		options := reflection.ServerOptions{Services: g, DescriptorResolver: registry}
		grpc_reflection_v1.RegisterServerReflectionServer(g, reflection.NewServerV1(options))
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go func() { _ = g.Serve(l) }()
	t.Cleanup(g.Stop)
	return s, driver.Cluster{{Addr: l.Addr().String(), Serves: true}}
}

func open(t *testing.T, d Driver, c driver.Cluster) workloads.KV {
	client, err := d.Open(t.Context(), c, 0)
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client.(workloads.KV)
}

func TestReadsAndWrites(t *testing.T) {
	for name, d := range map[string]Driver{"reflection": reflecting(), "files": described(t)} {
		t.Run(name, func(t *testing.T) {
			_, c := serve(t, !d.hasSchema())
			require.NoError(t, d.Ready(t.Context(), c, 0))
			store := open(t, d, c)
			value, err := store.Get(t.Context(), "k")
			require.NoError(t, err)
			require.Empty(t, value)
			require.NoError(t, store.Put(t.Context(), "k", "7"))
			value, err = store.Get(t.Context(), "k")
			require.NoError(t, err)
			require.Equal(t, "7", value)
			reply, err := d.Query(t.Context(), c, 0, `kv.Store/Get {"key": "k"}`)
			require.NoError(t, err)
			require.Equal(t, `{"value":"7"}`, reply)
		})
	}
}

func TestTypesOfContexts(t *testing.T) {
	_, c := serve(t, false)
	versioned := func(field string) workloads.KV {
		d := described(t)
		d.ContextField = field
		d.Write = `kv.Store/Put {"key": "{key}", "value": "{value}", "` + field + `": "{context}"}`
		return open(t, d, c)
	}
	require.NoError(t, versioned("at").Put(t.Context(), "k", "7"))
	value, err := versioned("version").Get(t.Context(), "k") // The version is 0.
	require.NoError(t, err)
	require.Equal(t, "7", value)
}

func TestAnAbsentKeyHasNoVersionZero(t *testing.T) {
	d := described(t)
	files, err := d.checkedSchema()
	require.NoError(t, err)
	read, err := files.method(d.Read)
	require.NoError(t, err)
	d.ContextField = "version"
	require.Empty(t, d.contextOf(dynamicpb.NewMessage(read.Output()), []byte("{}")))
}

func TestFailedWritesAreUnknownAndSentOnce(t *testing.T) {
	s, c := serve(t, false)
	d := described(t)
	store := open(t, d, c)
	for _, key := range []string{"not-ok", "problem", "unavailable", "invalid"} {
		err := store.Put(t.Context(), key, "1")
		require.Error(t, err, key)
		require.False(t, harness.IsDefinite(err), key)
	}
	require.Equal(t, 4, s.writes)

	d.Status.Unchanged = []string{"INVALID_ARGUMENT"}
	err := open(t, d, c).Put(t.Context(), "invalid", "1")
	require.ErrorContains(t, err, "INVALID_ARGUMENT: bad key")
	require.True(t, harness.IsDefinite(err))
}

func TestOnlyTheServersStatusIsDefinite(t *testing.T) {
	d := described(t)
	d.Status.Unchanged = []string{"UNAVAILABLE", "INTERNAL", "RESOURCE_EXHAUSTED"}
	for key, definite := range map[string]bool{
		"unavailable": true, "after-headers": true, "crash": false, "oversized": false, "no-message": false,
	} {
		_, c := serve(t, false)
		err := open(t, d, c).Put(t.Context(), key, "1")
		require.Error(t, err, key)
		require.Equal(t, definite, harness.IsDefinite(err), "%s: %v", key, err)
	}
}

func TestAWriteWithoutAConnectionHasFailed(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	err = open(t, described(t), driver.Cluster{{Addr: l.Addr().String()}}).Put(t.Context(), "k", "1")
	require.True(t, harness.IsDefinite(err), err)
}

func TestMistakesInOptions(t *testing.T) {
	for want, change := range map[string]func(*Driver){
		"are required":           func(d *Driver) { d.Value = "" },
		"is not a request":       func(d *Driver) { d.Read = "GET /kv/{key}" },
		"kv.Store/Get":           func(d *Driver) { d.Read = `kv.Store/Got {"key": "{key}"}` },
		"streaming method":       func(d *Driver) { d.Read = `kv.Store/Watch {"key": "{key}"}` },
		"unknown field":          func(d *Driver) { d.Read = `kv.Store/Get {"name": "{key}"}` },
		"set base64":             func(d *Driver) { d.Read = `kv.Store/Get {"raw": "{key}"}` },
		"has no all.0.values":    func(d *Driver) { d.Value = "all.0.values" },
		"all.0.raw has the type": func(d *Driver) { d.Value = "all.0.raw" },
		"has the type enum":      func(d *Driver) { d.Succeeded = "result" },
		"is a single string":     func(d *Driver) { d.Value = "wrapped.value" },
		"end the path there":     func(d *Driver) { d.ContextField = "at.seconds" },
		"{context} in quotes":    func(d *Driver) { d.ContextField, d.Write = "at", `kv.Store/Put {"at": {context}}` },
		"that error names":       func(d *Driver) { d.Error = "error" },
		"name of an error code":  func(d *Driver) { d.Status.Absent = []string{"404"} },
		"NOT_FOUND is listed tw": func(d *Driver) { d.Status.Mismatch = []string{"NOT_FOUND"} },
	} {
		d := described(t)
		change(&d)
		_, err := d.Describe()
		require.ErrorContains(t, err, want)
	}
}

func TestMistakesThatOnlyTheServerShowsEndTheStart(t *testing.T) {
	ready := func(reflects bool, change func(*Driver)) error {
		_, c := serve(t, reflects)
		d := reflecting()
		change(&d)
		err := d.Ready(context.Background(), c, 0)
		require.ErrorIs(t, err, errors.ErrUnsupported)
		return err
	}
	require.ErrorContains(t, ready(false, func(*Driver) {}), "has no reflection")
	require.ErrorContains(t, ready(true, func(d *Driver) { d.Value = "val" }), "has no val")
	require.ErrorContains(t, ready(true, func(d *Driver) { d.Delete = `kv.Other/Get {"key": "{key}"}` }), "no service")
	require.ErrorContains(t, ready(true, func(d *Driver) { d.Status.Absent = nil }), "list NOT_FOUND")
}

func FuzzOptions(f *testing.F) {
	f.Add(`kv.Store/Get {"key": "{key}"}`, "all[0].value")
	d := described(f)
	f.Fuzz(func(t *testing.T, read, value string) {
		d.Read, d.Value = read, value
		if _, err := d.Describe(); err == nil {
			require.Contains(t, read, "kv.Store/")
		}
	})
}
