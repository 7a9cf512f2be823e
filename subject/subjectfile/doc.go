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
package subjectfile
