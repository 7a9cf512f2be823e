// Package results stores runs and presents them. [Create] makes a run directory and [Load] reads
// one. [Story] returns a run's failure report, and [WritePage] renders its page:
//
//	run, err := results.Load(dir)
//	if err != nil {
//		return err
//	}
//	fmt.Print(results.Story(run))
//
// A [Matrix] compares settings, such as choices of N, R and W. Its comment lists its fields, as do those
// of [Row] and [Cell].
//
// The package neither checks histories nor touches a cluster, and its output is deterministic. It
// is a facade over package rundir and the renderers in results/internal.
package results
