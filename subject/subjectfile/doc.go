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
// docs/reference/subject-file.md describes the format, and the sections below add details.
// This package links every driver. To link only
// one, describe the system in Go with package harness/cluster.
//
// # Settings
//
// A typo in a setting would silently test something else, so these are errors:
//
//   - a variable that no template uses and the top-level vars do not declare;
//   - null for an entry that does not exist;
//   - a new entry whose name is one typo away from an inherited name, unless the setting lists both;
//   - --release or --with for a setting whose templates do not use the value.
//
// Every setting is checked, but a missing file or environment variable is an error only for the settings that need
// it. Invariants cannot use options or the release.
//
// # Quorums
//
// The key quorums defines the variables n, r and w, so vars and options cannot, and invariants cannot use them. A run
// cannot change one that no template uses, except that a store without n has as many replicas as nodes that serve
// clients. With --n alone, a default R or W is lowered to N if it is larger. The exec driver passes the variables on in
// its command or env, and the redis driver in wait.replicas, as "{{add w -1}}".
//
// A rule has at most 200 characters. Division needs a number as its divisor, and rounds toward zero.
//
// # Roles
//
// Every node also resolves as n0, n1 and so on, unless another node declares that name. In faults, n1 is always a
// node, so a role of that name is written role=n1.
//
// A command given as text is split at spaces, with quotes as in a shell. A block after | may have # comments; after
// > they are an error, because YAML joins the lines.
//
// A job must exit with status 0 before setup begins. It uses the first node's address and has no disk, and no fault
// targets it.
//
// Without field and expect, a node leads if the leader check succeeds, unless the output is false, f, 0, no or off,
// or a query returns nothing. A node has no vote if its check fails, or if it says only that it does not lead.
//
// # Images and versions
//
// An image of programs includes /bin/sh, /tmp and this machine's system accounts. An image of packages has their
// dependencies, Debian's essential tools, what their installation created, and this machine's configuration in
// /etc. It omits documentation, recommended packages and desktop libraries.
//
// A Debian version is complete, as in 5:7.0.15-1~deb12u7, or its first components, as in 7.0. It selects an
// installed version of the first package, or else the newest that apt offers. The packages must contain the first
// entry of programs, and all get that version. Without programs, so do their dependencies from the same source
// package, and some version of each must be installed.
//
// # Variables
//
// Variables print as written, such as 3.10 or 0644, and have their YAML types in conditions and sums. Values from
// env are read as if unquoted, and so are those of --with, unless the default is a quoted text. Three forms omit a
// value only if it is empty, and so pass on 0 and false: {{or x "1"}}, {{with x}}sync={{.}}{{end}}, and {{if
// x}}sync={{x}}{{end}} without else.
//
// # Compose files
//
// Volumes become data directories, which start with the image's files. A service without volumes uses its writable
// bind mounts of empty or missing directories. Only the command of a healthcheck is used, and the image's own
// HEALTHCHECK is not.
//
// A service is a job if another awaits it with service_completed_successfully, or if its deploy.mode is a job. A
// service with clients: false is also a job if it has restart: "no" and no port, health check or dependent.
// internal/compose/keys.go lists the keys that are converted, ignored and refused.
//
// # The saved copy
//
// A run directory keeps the included files of up to 1 MiB from the subject file's directory, and a compose file's
// converted roles as compose-roles.yaml. It keeps a Dockerfile without its context, so a recipient must set context
// if the Dockerfile has COPY, ADD or --mount.
//
// Passwords are replaced consistently, so that the copy still works. They are recognized in the drivers' options,
// in variables with password, secret, token or _key in their names, and in forms such as --requirepass X, PASSWORD
// 'X', user:X@host, Redis ACL rules and .pgpass lines. In source code only string literals are searched. A password
// stays in logs and reports if it has fewer than six characters, or is part of a name such as postgres.
//
// # Limits
//
//   - The file has at most 4 MiB, and 100,000 values with its aliases expanded.
//   - A .proto file has at most 4 MiB, and 100 levels of nesting.
//   - There are at most 200 nodes, and 1,000 named entries of each kind, such as settings.
//   - An entry of files has at most 1 GiB, and a copied bind mount 64 MiB.
//   - A template takes at most 100,000 steps (a call, an iteration or 128 bytes), and all together 1 million. A
//     value has at most 1 MiB, and a call 100 arguments.
//   - A reading of facts fails if it reaches 1 MiB, or if a line has no value.
package subjectfile
