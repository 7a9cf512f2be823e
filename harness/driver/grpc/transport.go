package grpc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"time"

	"github.com/jhump/protoreflect/v2/grpcreflect"
	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/internal/base/jsonfield"
)

// transport performs the requests of one client as unary calls. It is not safe for concurrent use.
type transport struct {
	driver Driver
	addr   string
	conn   *grpc.ClientConn // nil until the first request
	schema schema           // nil until the options have been checked against it
}

// dialOptions keep the library from repeating a call that a server may have seen, and from using a proxy. The short
// backoff keeps a restarted node from appearing slow to recover.
var dialOptions = []grpc.DialOption{
	grpc.WithTransportCredentials(insecure.NewCredentials()),
	grpc.WithDisableRetry(), grpc.WithDisableServiceConfig(), grpc.WithNoProxy(), grpc.WithStatsHandler(trailerWatch{}),
	grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: 20 * time.Millisecond, Multiplier: 1, MaxDelay: 20 * time.Millisecond},
		MinConnectTimeout: time.Second,
	}),
}

// RoundTrip implements [http.RoundTripper].
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := metadata.NewOutgoingContext(r.Context(), metadataOf(r.Header))
	method, err := t.method(ctx, r.URL.Path)
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	input, err := parseInput(method, string(body))
	if err != nil {
		return nil, kvdriver.Permanent(err)
	}
	var end trailers
	ctx, cancel := context.WithCancel(context.WithValue(ctx, trailerWatch{}, &end))
	defer cancel()
	stream, err := t.conn.NewStream(ctx, &grpc.StreamDesc{}, r.URL.Path)
	if err != nil {
		return nil, err
	}
	httptrace.ContextClientTrace(ctx).GotConn(httptrace.GotConnInfo{})
	output := dynamicpb.NewMessage(method.Output())
	_ = stream.SendMsg(input) // RecvMsg returns the status
	err = stream.RecvMsg(output)
	if ctx.Err() != nil && err != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		s := status.Convert(err)
		if !end.carried(s) {
			return nil, err
		}
		return t.withSession(response(s.Code(), []byte(s.Message())), stream), nil
	}
	body, err = protojson.MarshalOptions{UseProtoNames: true}.Marshal(output)
	reply := response(codes.OK, body)
	if t.driver.ContextField != "" {
		reply.Header.Set(contextHeader, t.driver.contextOf(output, body))
	}
	return t.withSession(reply, stream), err
}

// withSession copies the session token from the header or the trailer of a call that has ended.
func (t *transport) withSession(reply *http.Response, stream grpc.ClientStream) *http.Response {
	name := t.driver.SessionHeader
	if name == "" {
		return reply
	}

	header, _ := stream.Header() // A call that fails at once has only a trailer.
	for _, token := range metadata.Join(header, stream.Trailer()).Get(name) {
		reply.Header.Set(name, token)
	}
	return reply
}

// contextHeader passes the context of a read to the HTTP driver.
const contextHeader = "Context"

// contextOf returns the context in a response, given also as JSON. That form omits a version of 0, which is a
// context only if the key has a value.
func (d Driver) contextOf(output *dynamicpb.Message, body []byte) string {
	has := func(path string) bool {
		text, _ := jsonfield.Text(body, path, true)
		return path != "" && text != ""
	}
	hasValue := has(d.Value) || has(strings.Replace(d.Siblings, "*", "0", 1))
	if hasValue && !has(d.ContextField) {
		body, _ = protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}.Marshal(output)
	}
	text, _ := jsonfield.Text(body, d.ContextField, true) // The HTTP driver reports a missing context.
	return text
}

func response(c codes.Code, body []byte) *http.Response {
	return &http.Response{
		Status: code.Code(c).String(), StatusCode: httpStatus(c), Body: io.NopCloser(bytes.NewReader(body)),
		Header: http.Header{},
	}
}

func metadataOf(header http.Header) metadata.MD {
	md := metadata.MD{}
	for name, values := range header {
		if name != "Content-Type" {
			md.Set(name, values...)
		}
	}
	return md
}

// method connects if necessary, and describes the method at a path.
func (t *transport) method(ctx context.Context, path string) (_ protoreflect.MethodDescriptor, err error) {
	if t.conn == nil {
		t.conn, err = grpc.NewClient("passthrough:///"+t.addr, dialOptions...)
		if err != nil {
			return nil, err
		}
	}
	if t.schema == nil {
		t.schema, err = t.loadSchema(ctx, path)
		if err != nil {
			return nil, err
		}
	}
	method, err := t.schema.method(path)
	if err != nil {
		return nil, kvdriver.Permanent(err)
	}
	return method, nil
}

// loadSchema returns the files of the options, or else asks the server for the services of the options and of a path.
func (t *transport) loadSchema(ctx context.Context, path string) (schema, error) {
	if t.driver.hasSchema() {
		return t.driver.checkedSchema()
	}
	server := grpcreflect.NewClientAuto(ctx, t.conn)
	defer server.Reset()
	paths := []string{path}
	for _, o := range t.driver.operations() {
		paths = append(paths, o.request)
	}
	var files schema
	for _, path := range paths {
		service, _ := splitMethod(path)
		file, err := server.FileContainingSymbol(service)
		switch {
		case status.Code(err) == codes.Unimplemented:
			return nil, kvdriver.Permanent(errors.New("the server has no reflection: list its .proto files in protos"))
		case grpcreflect.IsElementNotFoundError(err):
			services, _ := server.ListServices() // they only improve the message
			return nil, kvdriver.Permanent(fmt.Errorf("the server has no service %s, but %v", service, services))
		case err != nil:
			return nil, err
		}
		files = append(files, file)
	}
	if err := t.driver.check(files); err != nil {
		return nil, kvdriver.Permanent(err)
	}
	return files, nil
}

// CloseIdleConnections closes the transport.
func (t *transport) CloseIdleConnections() {
	if t.conn != nil {
		_ = t.conn.Close() // every call has ended
	}
}
