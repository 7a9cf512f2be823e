//go:build !wasip1

package grpc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// Compile returns the driver with Descriptors in place of Protos, using read for the files. Otherwise each client
// compiles them, which is slow, and impossible in the program world. A subject file does this itself.
func (d Driver) Compile(read func(path string) ([]byte, error)) (Driver, error) {
	sources := &protocompile.SourceResolver{
		ImportPaths: d.ImportPaths,
		Accessor: func(path string) (io.ReadCloser, error) {
			text, err := read(path)
			if nesting(text) > maxNesting {
				return nil, fmt.Errorf("%s is nested more than %d levels deep", path, maxNesting)
			}
			return io.NopCloser(bytes.NewReader(text)), err
		},
	}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(sources), MaxParallelism: 1}
	var names []string
	for _, path := range d.Protos {
		name, err := d.importName(path, compiler.Resolver)
		if err != nil {
			return d, err
		}
		names = append(names, name)
	}
	files, err := compiler.Compile(context.Background(), names...)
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

// importName returns the name of a file relative to its import path. As for protoc, path may include that directory.
func (d Driver) importName(path string, files protocompile.Resolver) (string, error) {
	_, err := files.FindFileByPath(path)
	if len(d.ImportPaths) == 0 || !errors.Is(err, fs.ErrNotExist) {
		return path, err
	}
	for _, dir := range d.ImportPaths {
		if name, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(name) {
			return filepath.ToSlash(name), nil
		}
	}
	return "", fmt.Errorf("%s is in none of the import-paths %q: add its directory", path, d.ImportPaths)
}

func (d Driver) compiled() (Driver, error) {
	if len(d.Protos) == 0 {
		return d, nil
	}
	return d.Compile(func(path string) ([]byte, error) { return rangecheck.ReadFile(path, maxSize) })
}

// The limits of a .proto file. The compiler's memory grows with the square of the nesting.
const (
	maxSize    = 4 << 20
	maxNesting = 100
)

var commentOrString = regexp.MustCompile(`//.*|/\*(?s:.*?)(?:\*/|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?`)

// nesting returns the greatest depth of brackets in a .proto file.
func nesting(text []byte) (deepest int) {
	depth := 0
	for _, c := range commentOrString.ReplaceAll(text, nil) {
		switch c {
		case '{', '[', '<':
			depth++
			deepest = max(deepest, depth)
		case '}', ']', '>':
			depth = max(depth-1, 0)
		}
	}
	return deepest
}
