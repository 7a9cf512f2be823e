//go:build !wasip1

// Package subjectfile loads a subject from a YAML file, as the flag -f of the assay command does:
//
//	func TestDatabase(t *testing.T) {
//		store := subjectfile.Must(t, "assay.yaml")
//		assay.Test(t, store, "register", assay.Nemesis("partition,kill"))
//	}
//
// [Must] is for tests, and [Load] for other programs. A test may add workloads to the result, and change its names,
// promises and defaults. In the program world, the System and the Invariants must remain those of the file.
//
// docs/reference/subject-file.md describes the format. This package links every driver. To link only one,
// describe the system in Go with package harness/cluster.
//
// # Limits
//
//   - A file has at most 4 MiB, 100,000 values with its aliases expanded, 200 nodes, and 1,000 named entries of
//     each kind.
//   - A .proto file has at most 4 MiB and 100 levels of nesting, and the rule of a promise 200 characters.
//   - An entry of files has at most 1 GiB, a copied bind mount 64 MiB, and a reading of facts less than 1 MiB.
//   - A template takes at most 100,000 steps (a call, an iteration or 128 bytes), and all together a million. A value
//     has at most 1 MiB, and a call 100 arguments.
package subjectfile
