package main

import (
	"testing"

	"github.com/assay-chaos/assay"
)

// The second replacement joins a cluster that no longer has its initial members.
func TestMembersAndActions(t *testing.T) {
	assay.Test(t, subject, "register", assay.In("linearizable"), assay.Worlds("program"), assay.Nemesis("replace:lost@1x,replace:live@1x,action"))
}
