// Package store is the reference store: a replicated key-value store with configurable quorums, on
// which assay compares the choices of N, R and W. This package has no code. Programs use these:
//
//	sut       the store as a subject of tests, in every world
//	client    a Go client of one node
//	httpapi   the paths and bodies of the HTTP API
//	trust     certificates for TLS
//
// The others are outside the supported API:
//
//	node      the server; node/assay-node is its command
//	replica   the protocol, as a deterministic state machine
//	theory    what each setting promises under each kind of fault
//	engine    storage, on Pebble
//	ring      the placement of keys on nodes
//	codec     the encoding of stored records
//
// To test the store under faults:
//
//	assay.Test(t, sut.Subject(), "register")
//
// To use a node that was started with go run ./store/node/assay-node:
//
//	c := client.New("127.0.0.1:7801")
//	defer c.Close()
//	_, err := c.Put(ctx, "greeting", []byte("hello"))
//
// docs/reference/store.md describes the settings, the HTTP API and how to operate a cluster.
package store
