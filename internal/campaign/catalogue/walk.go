package catalogue

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// The faults of a random walk, with %s for their part. Each walk uses a few, because one fault can hide another.
var (
	walkCrashes = []string{"kill:%s", "power:%s", "power:unsynced:%s or power:%[1]s"}
	walkCuts    = []string{"partition:%s", "partition:%s", "partition:one-way:%s", "pause:%s"}
	walkOthers  = []string{"disk:eio:write:%s", "disk:eio:sync:%s", "link:delay:600ms:%s", "link:reset:30%%:%s"}
	// walkBackground widens every race.
	walkBackground = []string{"link:delay:all:10ms:jitter=40ms", "link:delay:all:60ms", "disk:slow:all:30ms", "", ""}
)

// walkMoves is the number of moves of a walk, and walkCast the number after which it assigns the parts anew.
const walkMoves, walkCast = 12, 4

// Walk returns random steps. Each move puts a fault on one part of the cluster before it heals the previous fault, so
// that the set of healthy nodes changes at once, and then waits for one of the cluster's reactions.
// With oneAtATime it heals the previous fault first.
func Walk(seed uint64, oneAtATime bool) (steps []Step) {
	rng := rand.New(rand.NewPCG(seed, 0))
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	add := func(lines ...string) {
		for _, line := range lines {
			step, err := ParseStep(line)
			if err != nil {
				panic(err)
			}
			steps = append(steps, step)
		}
	}
	background := pick(walkBackground...)
	faults := []string{pick(walkCrashes...), pick(walkCrashes...), pick(walkCuts...), pick(walkCuts...)}
	if other := pick(walkOthers...); background == "" || kindOf(other) != kindOf(background) {
		faults = append(faults, other)
	}
	for range walkMoves / walkCast {
		if background != "" && !oneAtATime {
			add("inject " + background + " or none")
		}
		var previousPart, previousKind string
		for move := range walkCast {
			part, fault := pick("part=lead", "part=left", "part=right"), pick(faults...)
			if move == 0 {
				part = pick(part, "part=lead")
			}
			healPrevious := fmt.Sprint("heal ", move-1)
			kind := kindOf(fault)
			if oneAtATime || part == previousPart || (kind == previousKind && (kind == "partition" || kind == "link")) {
				add(healPrevious, pick("sleep 0s", "sleep 30ms", "await serving"))
			}
			add(fmt.Sprintf("inject %s or none as %d", fmt.Sprintf(fault, part), move))
			add(pick("sleep 0s", "sleep 0s", "sleep 200ms"), healPrevious)
			if kind == "disk" || kind == "link" { // A correct leader may stay in office, and serve nothing.
				add("await hit", "sleep 300ms")
			} else {
				add(pick("await serving", "await serving", "await 5-writes", "await read-back", "sleep 50ms", "sleep 500ms"))
			}
			previousPart, previousKind = part, kind
		}
		add("heal", "await agreed")
		if rng.IntN(2) == 0 {
			add("briefly power:all or kill:all or none", "await read-back")
		}
		add("await recast")
	}
	return steps
}

func kindOf(fault string) string {
	kind, _, _ := strings.Cut(fault, ":")
	return kind
}
