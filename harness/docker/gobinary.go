package docker

import (
	"context"

	"github.com/assay-chaos/assay/harness/internal/realworld/gobuild"
)

// GoBinary builds a Go main package as a static Linux program for arch, a GOARCH value, for use in
// [System.Image]. It runs the go command in the current directory's module. If that fails and the
// package belongs to assay, or to a program installed with go install, it builds from the running
// program's sources. A release binary returns its embedded programs and needs no go command.
// The build enables the Antithesis SDK if the module requires v0.4.4 or later of it.
func GoBinary(ctx context.Context, pkg, arch string) ([]byte, error) {
	return GoBinaryIn(ctx, "", pkg, arch)
}

// GoBinaryIn is like [GoBinary], but runs the go command in dir, with further build flags. A package
// with a version, as in go.etcd.io/etcd/server/v3@v3.5.21, is built outside any module.
func GoBinaryIn(ctx context.Context, dir, pkg, arch string, flags ...string) ([]byte, error) {
	return GoBinaryWith(ctx, dir, pkg, arch, nil, flags...)
}

// GoBinaryWith is like [GoBinaryIn], with exact versions of dependencies, such as
// github.com/hashicorp/raft@v1.7.3, in place of those in go.mod. That file is not modified.
func GoBinaryWith(ctx context.Context, dir, pkg, arch string, versions []string, flags ...string) ([]byte, error) {
	return gobuild.Program(ctx, dir, pkg, arch, versions, flags...)
}

// SelfBinary returns the running executable, for use in [System.Image]. It returns an error unless
// the executable is a static Linux program for arch.
func SelfBinary(arch string) ([]byte, error) { return gobuild.Self(arch) }

// WantsUndoLog reports whether [System.Image] is being called for [UndoLog]. If so, all programs in
// the image must be built by [GoBinary] with that context.
func WantsUndoLog(ctx context.Context) bool { return gobuild.WantsUndoLog(ctx) }
