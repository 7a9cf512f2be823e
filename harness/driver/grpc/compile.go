//go:build !wasip1

package grpc

import (
	"bytes"
	"context"
	"io"
	"os"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// Compile returns the driver with Descriptors in place of Protos, using read for the files. Otherwise each client
// compiles them, which is slow, and impossible in the program world. A subject file does this itself.
func (d Driver) Compile(read func(path string) ([]byte, error)) (Driver, error) {
	sources := &protocompile.SourceResolver{
		ImportPaths: d.ImportPaths,
		Accessor: func(path string) (io.ReadCloser, error) {
			text, err := read(path)
			return io.NopCloser(bytes.NewReader(text)), err
		},
	}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(sources), MaxParallelism: 1}
	files, err := compiler.Compile(context.Background(), d.Protos...)
	if err != nil {
		return d, err
	}
	var set descriptorpb.FileDescriptorSet
	added := map[string]bool{}
	var add func(file protoreflect.FileDescriptor)
	add = func(file protoreflect.FileDescriptor) {
		if added[file.Path()] {
			return
		}
		added[file.Path()] = true
		for i := range file.Imports().Len() {
			add(file.Imports().Get(i))
		}
		set.File = append(set.File, protodesc.ToFileDescriptorProto(file))
	}
	for _, file := range files {
		add(file)
	}
	d.Protos, d.ImportPaths = nil, nil
	d.Descriptors, err = proto.MarshalOptions{Deterministic: true}.Marshal(&set)
	return d, err
}

func (d Driver) compiled() (Driver, error) {
	if len(d.Protos) == 0 {
		return d, nil
	}
	return d.Compile(os.ReadFile)
}
