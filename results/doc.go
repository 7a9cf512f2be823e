// Package results stores runs and presents them. [Create] makes a run directory and [Load] reads
// one. [Story] returns a run's failure report, [WritePage] renders its page, and [Matrix] renders a
// claims matrix.
//
// The package neither checks histories nor touches a cluster, and its output is deterministic. It
// is a facade over package rundir and the renderers in results/internal.
package results
