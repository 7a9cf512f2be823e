// Package sut makes the reference store a system under test, in every world. A [Profile] is a setting
// with a name and a claim, a [System] is the store with one profile, and [Subject] has all profiles:
//
//	assay.Test(t, sut.Subject(), "register")
//
// docs/reference/store.md lists the variations that weaken a promise.
//
// This package starts real nodes and has their HTTP clients. The profiles and the simulated nodes are
// implemented in internal/simstore, which links neither Docker nor the storage engine.
package sut
