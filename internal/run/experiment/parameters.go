package experiment

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// parameter is a value of a run that a user can choose.
type parameter struct {
	flag   string // also its name among the pinned values, which the user or the setting has chosen
	groups Group
	shrink int // if positive, the shrinkers try the zero value, in ascending order of this number
	field
	usage string
}

// Group is a set of parameters that commands treat alike. Run and hunt accept all parameters.
type Group uint8

// The groups of parameters.
const (
	Tuning   Group = 1 << iota // listed by "help tuning"
	InMatrix                   // applied by a matrix to all of its runs
	waiting                    // see WaitFlags
)

// parameters returns the table of all parameters, bound to the spec's fields, in the order of [Spec.Command].
func (s *Spec) parameters() []parameter {
	const unlimited, ofSetting = "0: unlimited", "0: the setting's default"
	const quorums = " quorum: a number, one, quorum or all (default: the setting's)"
	return []parameter{
		{"world", 0, 0, plain(&s.World), "where to run; see help worlds"},
		{"setting", 0, 0, plain(&s.Setting),
			"the configuration under test (default: one that fits --workload, --r and --w)"},
		{"seed", 0, 0, plain(&s.Seed), "seed of all random choices (default: random)"},
		{"nemesis", 0, 0, plain(&s.Nemesis), "faults to inject; see help faults"},
		{"duration", 0, 0, custom((*wholeDuration)(s), s.boundPhases), "length of the run; 10s with --world program"},
		{"nodes", 0, 0, number(&s.Nodes, 1, MaxNodes, "").byDefault(3),
			"cluster size, unless the setting has its own or needs more"},
		{"zones", InMatrix, 0, plain(&s.Zones), ZonesUsage},
		{"workload", 0, 0, plain(&s.Workload), "what the clients do; see help workloads"},
		{"n", InMatrix, 0, number(&s.N, 0, MaxNodes, "0: all nodes"),
			"replicas of a key (default: the setting's, or all nodes)"},
		{"r", InMatrix, 0, quorumField(&s.R, "r"), "read" + quorums},
		{"w", InMatrix, 0, quorumField(&s.W, "w"), "write" + quorums},
		{"clients", InMatrix, 0, number(&s.Clients, 1, 10_000, "").byDefault(defaultClients), "concurrent clients"},
		{"rate", InMatrix, 0, number(&s.Rate, 0, 1_000_000, unlimited).byDefault(defaultRate),
			"operations per second in total; 0: unlimited"},
		{"burst", Tuning, 2, number(&s.Burst, 0, MaxBurst, "0: no bursts"),
			"factor by which the rate rises for 0.2 s around the start and the end of each fault"},
		{"keys", InMatrix, 0, number(&s.Keys, 1, 1_000_000, "").byDefault(defaultKeys), "keys in use at a time"},
		{"max-ops", Tuning, 0, number(&s.MaxOps, 0, 1_000_000_000, unlimited),
			"operations after which the clients stop; 0: unlimited"},
		{"reads", Tuning, 3, number(&s.Reads, 0, 0.95, "0: half"), "share of the operations that read (default: half)"},
		{"deletes", Tuning, 4, number(&s.Deletes, 0, 0.4, ""),
			"share of the operations that delete their key, or remove an element from a set"},
		{"skew", Tuning, 5, number(&s.Skew, 0, 1, ""),
			"share of the operations that go to one hot key; the rest is spread evenly"},
		{"write-once", Tuning, 6, number(&s.WriteOnce, 0, 0.5, "").byDefault(defaultWriteOnce),
			"share of the writes that go to keys which are written once and then left alone, up to 0.5"},
		{"conflicts", Tuning, 18, plain(&s.Conflicts), "change each of those keys at three nodes at once"},
		{"cold-keys", Tuning, 7, plain(&s.ColdKeys),
			"keep one register hot, write the others less often, and read back slow writes " +
				"(default: on clusters outside sim, unless keys, skew or a simulated rate are changed)"},
		{"reread", Tuning, 8, plain(&s.Reread),
			"`key@from-to`, such as 17@1.2s-1.6s: during that time, clients read only that key"},
		{"speculate", Tuning, 9, plain(&s.Speculate),
			"compare-and-sets expect the latest value sent, which may never take effect"},
		{"large-values", Tuning, 11, number(&s.LargeValues, 0, 100, ""),
			"writes whose values approach the size limit that the subject declares"},
		{"values", Tuning, 17, plain(&s.Values),
			"`list` of unusual forms in which registers are stored: empty (shown as 0), control, binary, padded"},
		{"move-every", Tuning, 10, number(&s.MoveEvery, 0, 1_000_000, "0: never"),
			"operations after which a client moves to the next node; 0: never"},
		{"with", Tuning, 1, plain(&s.With), "`list` of variations, and of options as name=value; see help settings"},
		{"release", 0, 0, plain(&s.Release),
			"`version` of the system under test, if the subject has several; see help settings"},
		{"freeze", Tuning, 0, plain(&s.Freeze), "keep the faults unchanged during the second half of the fault phase"},
		{"quiet-checks", Tuning, 16, plain(&s.QuietChecks),
			"after each heal, stop the load and the faults until the replicas converge and serve"},
		{"plain-delays", Tuning, 0, plain(&s.PlainDelays), "give every simulated message and sync a constant delay"},
		{"tail-delay", Tuning, 14, number(&s.TailDelay, 0, time.Second, "0: the default"),
			"99th percentile of the simulated network delay; 0: 5ms"},
		{"faster", Tuning, 13, number(&s.Faster, 0, 100, "0: the default"),
			"divide simulated network and sync delays (median 0.5 ms) by this factor"},
		{"backlog", Tuning, 12, number(&s.Backlog, 0, 1_000_000, unlimited),
			"messages queued for a paused simulated node; later ones are dropped (default: unlimited)"},
		{"preempt", Tuning, 15, plain(&s.Preempt),
			"preempt and delay the goroutines of simulated programs at seeded points"},
		{"op-timeout", InMatrix, 0, number(&s.OpTimeout, time.Millisecond, time.Hour, "").byDefault(time.Second),
			"how long a client waits for an operation"},
		{"recover-within", InMatrix | waiting, 0, number(&s.RecoverWithin, 0, longestWait, ofSetting),
			"time for every node to serve again after the faults (default: the setting's, or 1m)"},
		{"start-timeout", InMatrix | waiting, 0, number(&s.StartTimeout, 0, longestWait, ofSetting),
			"time for a started node to become ready (default: the setting's, or 5m)"},
		{"settle", Tuning | InMatrix | waiting, 0, custom((*settleFlag)(&s.Settle), s.boundSettle).byDefault(AutoSettle),
			"time for the replicas to converge at the end; auto: --recover-within, at least 5s; 5s for one real node"},
		{"stop-on-violation", Tuning, 0, plain(&s.StopOnViolation),
			"stop the load at the first certain violation of linearizability, an isolation level or a claim about watches"},
		{"stop-on", Tuning, 0, plain((*claimNames)(&s.StopOn)), "claims whose first certain violation ends a simulated run"},
		{"brief", Tuning, 0, plain(&s.Brief), "bound the waits of a simulated run, as a hunt of programs does"},
		{"log-never", 0, 0, plain((*patternList)(&s.LogNever)), "a pattern that no log line may match; can be repeated"},
		{"log-expect", 0, 0, plain((*patternList)(&s.LogExpect)),
			"a pattern to look for in the logs, without effect on the verdict; can be repeated"},
		{"checker", InMatrix, 0, custom(&s.Checker, s.Checker.Validate),
			"checker of linearizability: both, assay or porcupine (default: both; a simulated series samples the keys)"},
		{"claims", 0, 0, plain((*claimList)(s)),
			"claims to check, or all (default: those promised or claimed); see help claims"},
	}
}

// field is the part of a spec that holds a parameter.
type field struct {
	pointer any                     // of a type that [Spec.Flags] supports
	check   func(flag string) error // nil if every value is valid
	initial any                     // the default; nil for the zero value
}

func plain(pointer any) field { return field{pointer: pointer} }

func custom(value pflag.Value, check func() error) field {
	return field{pointer: value, check: func(string) error { return check() }}
}

// number returns a field that ranges from least to most. The text or explains a special value.
func number[T int | float64 | time.Duration](pointer *T, least, most T, or string) field {
	return field{pointer: pointer, check: func(flag string) error {
		stored := strings.ReplaceAll(flag, "-", "_") // its name in test.json
		if _, ok := any(pointer).(*time.Duration); ok {
			stored += "_ns"
		}
		return rangecheck.Range[T]{Flag: flag, Field: stored, Least: least, Most: most, Or: or}.Check(*pointer)
	}}
}

func (f field) byDefault(value any) field {
	f.initial = value
	return f
}

func (f field) value() reflect.Value { return reflect.ValueOf(f.pointer).Elem() }

// Flags returns the names of the group's flags.
func (g Group) Flags() (names []string) {
	for _, p := range new(Spec).parameters() {
		if p.groups&g != 0 {
			names = append(names, p.flag)
		}
	}
	return names
}

// resettable returns the parameters that the shrinkers try to set to zero, in that order.
func (s *Spec) resettable() []parameter {
	all := slices.DeleteFunc(s.parameters(), func(p parameter) bool { return p.shrink == 0 })
	slices.SortStableFunc(all, func(a, b parameter) int { return a.shrink - b.shrink })
	return all
}
