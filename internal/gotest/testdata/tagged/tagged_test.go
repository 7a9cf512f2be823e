//go:build mine

// These are a user's tests of a program. TestClientsAreTheTest runs them.
package main

import (
	"context"
	"errors"
	"os"
	"testing"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// system has nodes that are each a store of their own.
type system struct{ refusal error }

func (system) Name() string { return "kv" }

func (system) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/harness/program/testdata/kv"}
}

func (system) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data"}
}

func (s system) Ready(ctx context.Context, addr string) error {
	if s.refusal != nil {
		return s.refusal
	}
	return httpkv.API{}.Ready(ctx, addr)
}

func (system) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return httpkv.API{}.Open(w.(*docker.World).Addr(node))
}

func (system) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func subject(name string, s system) *assay.Subject {
	return &assay.Subject{Name: name, Settings: []assay.Setting{{Name: "only", System: s}}}
}

func breaks(t *testing.T, s *assay.Subject) {
	assay.Test(t, s, "", assay.Nemesis("none"), assay.Breaks("linearizable"))
}

func TestSeveral(t *testing.T) {
	subjectfile.Must(t, "../../../../subject/subjectfile/testdata/kv.yaml") // the clients must get past this
	breaks(t, subject("one", system{}))
	t.Run("a (sub) test", func(t *testing.T) { breaks(t, subject("two", system{})) })
}

func TestNamesakes(t *testing.T) {
	breaks(t, subject("kv", system{}))
	breaks(t, subject("kv", system{errors.New("the second one was asked")}))
}

func TestNeedsAFile(t *testing.T) {
	if _, err := os.Stat("tagged_test.go"); err != nil {
		t.Skip("the file is missing")
	}
	breaks(t, subject("kv", system{}))
}

// Without Inspect it is not known whether replicas converge.
func TestUndecided(t *testing.T) {
	assay.Test(t, subject("kv", system{}), "", assay.Nemesis("none"), assay.Nodes(1))
}
