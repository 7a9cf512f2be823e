package program

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/sites"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

// maxImageBytes bounds the data that one recording copies.
const maxImageBytes = 128 << 20

// crashRecorder fills a [crashpoint.Recording].
type crashRecorder struct {
	*crashpoint.Recording
	origin  int64 // the world's time at the recording's time 0
	bytes   int
	indexes map[diskOfNode]int // in States
	classes map[string]string  // by path
}

type diskOfNode struct {
	node int
	hash uint64
}

// savedDisk is the Disk of a [crashpoint.State]: a node as it was just before the crash.
type savedDisk struct {
	image    *machine.Image
	at       int64
	origin   int64
	passes   map[string]uint64 // by site
	upgraded bool
	variants []string
}

// after returns the disk that a crash leaves.
func (d *savedDisk) after(c crashpoint.Crash) *machine.Image {
	return d.image.After(harness.SiteTrap{Power: c.Power, Loss: c.Loss, Seed: c.Seed, Corrupt: c.Corrupt}, d.origin)
}

// record passes all further states to a recording, which may be nil.
func (w *World) record(to *crashpoint.Recording, origin int64) {
	if w.crashPoints = nil; to != nil {
		to.Sites = map[string]bool{}
		w.crashPoints = &crashRecorder{Recording: to, origin: origin,
			indexes: map[diskOfNode]int{}, classes: map[string]string{}}
	}
}

// pass records the states of new groups at a site that a node is passing.
func (r *crashRecorder) pass(n *node, s *sites.Counter, now int64) {
	at := time.Duration(now - r.origin)
	moment, operation, _ := strings.Cut(s.Name, "-")
	onDisk := moment == "before" || moment == "after" && !strings.HasPrefix(s.Name, string(harness.AfterSend))
	if !onDisk || at <= 0 || at > r.To || !n.started {
		return
	}
	if r.Intact != nil && r.Intact[n.id] == nil && moment == "before" {
		r.Intact[n.id] = &crashpoint.State{Crash: crashpoint.Crash{Node: n.id}, At: at, Disk: r.save(n, now)}
	}
	if at <= r.From {
		return
	}
	name := operation + " " + callerOf(n)
	r.Sites[name] = true
	felt := n.Felt()
	damaged := felt.Betrayed()
	// What a process writes after a failed call differs from what it writes at the same site otherwise.
	group := fmt.Sprint(r.Context, damaged, failedCalls(felt), n.DiskFails(), moment, name)
	var saved *savedDisk
	for _, c := range r.crashes(n.Risk(now, r.origin)) {
		key := group + c.kind
		if c.Corrupt != "" { // the site matters little to a flipped bit
			key = r.Context + c.kind + string(c.Corrupt)
		}
		if c.Corrupt != "" && at < (r.From+r.To)/2 || !r.Groups.Admits(key, c.effect) {
			continue
		}
		if c.Seed = r.seedOf(n, now, c.Loss, key+c.effect); c.Seed == 0 {
			continue
		}
		if r.Groups.Add(key, c.effect); saved == nil && r.bytes > maxImageBytes {
			r.Skipped++
			continue
		}
		if saved == nil {
			saved = r.save(n, now)
		}
		c.Node, c.Site, c.Pass = n.id, s.Name, s.ByNode[n.id].Count
		r.add(&crashpoint.State{Crash: c.Crash, At: at, Effect: c.kind + " " + c.effect, Disk: saved,
			Hash: saved.after(c.Crash).Hash(), Damaged: damaged || c.Corrupt != ""})
	}
}

// seedOf returns the seed of a group's crash, or 0 if it finds none with which the loss is among the requested ones.
func (r *crashRecorder) seedOf(n *node, now int64, loss harness.PowerLoss, group string) uint64 {
	const tries = 8
	first := 1 + xxhash.Sum64String(group)>>32
	for seed := first; seed < first+tries; seed++ {
		if _, reorders := loss.Reorders(); !reorders || r.AnyOrder || n.KeepsOrder(now, r.origin, loss, seed) {
			return seed
		}
	}
	return 0
}

// failedCalls returns the kinds of call that a disk has failed.
func failedCalls(felt harness.Felt) (calls []harness.DiskCall) {
	for call, n := range felt.Failed {
		if n > 0 {
			calls = append(calls, harness.DiskCall(call))
		}
	}
	return calls
}

// callerOf names the call stack of a node's host call: by its innermost function outside the standard library,
// and a hash of the whole.
func callerOf(n *node) string {
	var innermost string
	h := xxhash.New()
	for function, line := range n.Callers() {
		if innermost == "" && isStandard(function) {
			continue
		}
		if innermost == "" {
			innermost = path.Base(function)
		}
		fmt.Fprintln(h, function, line)
	}
	return fmt.Sprintf("%s %08x", innermost, uint32(h.Sum64()))
}

// isStandard reports whether a function is in one of the standard packages that make host calls on files.
func isStandard(function string) bool {
	first := function[:max(0, strings.IndexAny(function, "./"))]
	return slices.Contains([]string{"syscall", "os", "internal", "runtime"}, first)
}

func (r *crashRecorder) save(n *node, now int64) *savedDisk {
	d := &savedDisk{image: n.Image(now), at: now, origin: r.origin, passes: map[string]uint64{},
		upgraded: n.upgraded, variants: n.variants}
	for name, s := range n.w.sites.ByName {
		d.passes[name] = s.ByNode[n.id].Count
	}
	r.bytes += d.image.Compact()
	return d
}

// add appends a state, or replaces an equal one.
func (r *crashRecorder) add(s *crashpoint.State) {
	key := diskOfNode{s.Node, s.Hash}
	if i, ok := r.indexes[key]; !ok {
		r.indexes[key], r.States = len(r.States), append(r.States, s)
	} else if r.States[i].At < s.At {
		r.States[i] = s
	}
}

// A possibleCrash is a crash without its site.
type possibleCrash struct {
	crashpoint.Crash
	kind, effect string
}

// crashes returns the requested crashes that would leave different disks, the mildest first.
func (r *crashRecorder) crashes(risk machine.Risk) (all []possibleCrash) {
	if r.Kill {
		all = append(all, possibleCrash{kind: "kill"})
	}
	for _, loss := range r.Losses {
		add := func(loss harness.PowerLoss, kind string, paths ...[]string) {
			if classes := r.classesOf(slices.Concat(paths...)); len(classes) > 0 {
				all = append(all, possibleCrash{crashpoint.Crash{Power: true, Loss: loss}, kind, strings.Join(classes, " ")})
			}
		}
		switch loss {
		case harness.LoseUnsynced:
			add(loss, string(loss), risk.Written, risk.Named)
		case harness.LoseTorn:
			add(loss, string(loss), risk.Tearable)
		case harness.LosePadded:
			add(loss, string(loss), risk.Written)
		case harness.LoseNames:
			add(loss, string(loss), risk.Named)
		case harness.LoseReordered:
			for _, class := range r.classesOf(risk.Reorderable) {
				add(harness.ReorderedIn(harness.Files(class)), string(loss)+" "+class, []string{class})
			}
		default:
			if risk.Several || risk.Tearable != nil || len(risk.Named) > 1 { // otherwise it takes all or nothing
				add(loss, "any"+string(loss), risk.Written, risk.Named)
			}
		}
	}
	if r.Corrupt {
		for _, class := range r.classesOf(risk.Stored) {
			for _, kind := range []string{"flip 1", "flip 2", "flip 3"} {
				all = append(all, possibleCrash{crashpoint.Crash{Corrupt: harness.Files(class)}, kind, class})
			}
		}
	}
	return all
}

// classesOf returns a pattern for each class of files among some paths, sorted.
func (r *crashRecorder) classesOf(paths []string) []string {
	classes := map[string]bool{}
	for _, p := range paths {
		if r.classes[p] == "" {
			parts := strings.Split(fileclass.Of(path.Base(p), "\x00"), "\x00")
			for i := range parts {
				parts[i] = sites.Unlistable.ReplaceAllString(parts[i], "*")
			}
			r.classes[p] = strings.Join(parts, "*")
		}
		classes[r.classes[p]] = true
	}
	return slices.Sorted(maps.Keys(classes))
}
