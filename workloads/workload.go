package workloads

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Workload is a workload with a name, and everything that has to be known of it: what
// clients do, how the history is to be read, and what can be judged of it. The built-in
// ones are in this package; [Define] adds others.
type Workload struct {
	// Name is the word for it on the command line, and Doc one line for its help.
	Name, Doc string
	// Kinds are the operations that every phase of an honest run has, a read first.
	Kinds []history.F
	// Model is the data type of the operations: one of checkers.Models, or checkers.Siblings. Every claim about
	// that type or about the system can be checked. If it is empty, only Claims and Also can.
	Model string
	// Claims are judged unless others are asked for; nil: those of a register, as they
	// are claimed of the store. Also are judged beside them wherever a setting promises them, and in a matrix.
	Claims, Also []checkers.Claim
	// NeedsCAS says that it cannot do without compare-and-set.
	NeedsCAS bool
	// Tunable says that Make heeds the options ReadFraction, DeleteFraction, Skew and Reread, and with
	// NeedsCAS also Speculate.
	Tunable bool
	// WritesOnce says that Make heeds the option WriteOnce. A run sets that option only then.
	WritesOnce bool
	// NeedsTxn says that it cannot do without transactions, see harness.Transactor.
	NeedsTxn bool
	// NeedsWatch says that it needs a change feed, see package watch.
	NeedsWatch bool
	// OpsPerKey is how many operations a key gets before the clients move on from it;
	// 0 is 100. Keys that nobody touches any more show whether replicas converge by
	// themselves; a key that is written to the end hides that they do not.
	OpsPerKey int
	// Make makes the generator, and the client layer if it has one.
	Make func(Options) Layered
	// Judge tells the checkers how its operations are to be read: their model, what
	// the keys hold at first. nil: of a register.
	Judge func(*checkers.JudgeOptions)
	// Use is how it uses a store that can compare and set, and Blind how it uses
	// another one.
	Use, Blind Use
}

// Options are what a run decides of its workload.
type Options struct {
	// RegisterOptions say how many keys there are, and how often they are used.
	RegisterOptions
	// Speculate: see [CASRegisterOptions].
	Speculate bool
	// Blind says that the store cannot compare and set.
	Blind bool
	// OpTimeout is how long a client waits for one operation.
	OpTimeout time.Duration
	// Healed is when the last fault is planned to end, since the start of the run; queues
	// and logs are drained from then on. 0: never.
	Healed time.Duration
	// ColdKeys keeps one of the keys in use hot. The others are cold: they get fewer writes, and only one at a
	// time. After an unusually slow write to any key, the next operation of the other clients reads that key.
	// The workloads register and cas-register support it.
	ColdKeys bool
	// Removes and Amounts are as in [CollectionOptions].
	Removes bool
	Amounts Amounts
}

// Use is how a workload makes its operations of those of the store. What a store
// promises of them depends on it.
type Use uint8

const (
	UsePlain   Use = iota // each is one of the store's
	UseChanged            // a key is read, and changed by compare-and-set
	UseBlind              // a key is read, and changed by a plain put
	UseSpread             // several keys are read, or changed by plain puts
	UsePosted             // several keys are read, each of which is written once
	UseCached             // a read may be answered from a cache
	UseLeased             // as UseBlind, under a lock that is a lease
	UseFenced             // as UseChanged, under such a lock
)

func (u Use) String() string {
	return [...]string{"plain", "changed", "blind", "spread", "posted", "cached", "leased", "fenced"}[u]
}

// SeveralKeys reports whether one operation uses several keys of the store.
func (u Use) SeveralKeys() bool { return u == UseSpread || u == UsePosted }

// UseOf returns how it uses a store.
func (w *Workload) UseOf(canCAS bool) Use {
	if canCAS {
		return w.Use
	}
	return w.Blind
}

// Judgeable returns the claims that can be judged of it, in the order of tables.
func (w *Workload) Judgeable() []checkers.Claim {
	if w.Claims == nil {
		return checkers.ClaimsAbout(checkers.ModelRegister)
	}

	all := slices.Concat(w.Claims, w.Also)
	if w.Model != "" {
		all = append(all, checkers.ClaimsAbout(w.Model)...)
	}
	return checkers.SortClaims(all)
}

// CanJudge reports whether a claim is one of Judgeable, or one by which every run is judged.
func (w *Workload) CanJudge(c checkers.Claim) bool {
	d, known := checkers.Define(c)
	if !known || d.Always != "" {
		return known
	}

	// Planners ask this for every claim of every candidate run, so it must not list all claims.
	if w.Claims == nil {
		return d.ListedFor(checkers.ModelRegister)
	}
	return slices.Contains(w.Claims, c) || slices.Contains(w.Also, c) || (w.Model != "" && d.ListedFor(w.Model))
}

// AimsAt reports whether the workload is designed to decide a claim. Its runs may have no evidence for the other claims
// that it can judge: for example, a system need not be able to inspect a queue.
func (w *Workload) AimsAt(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	if w.Claims == nil || (w.Model == checkers.Siblings && d.Models != nil) {
		return w.CanJudge(c)
	}
	return d.Always != "" || slices.Contains(w.Claims, c) || slices.Contains(w.Also, c)
}

// defined are the workloads that were added to the built-in ones, by name.
var defined []Workload

// Define adds a workload, which then can be named like the built-in ones. It is for
// init functions. It replaces a built-in workload of the same name, and panics if the
// workload lacks something or the name was already defined.
func Define(w Workload) {
	if err := textfmt.CheckName("a workload", w.Name); err != nil {
		panic(fmt.Sprintf("workloads: %v", err))
	}
	if w.Make == nil || len(w.Kinds) == 0 {
		panic(fmt.Sprintf("workloads: %s needs Make and Kinds", w.Name))
	}
	sameName := func(other Workload) bool { return other.Name == w.Name }
	if slices.ContainsFunc(defined, sameName) {
		panic(fmt.Sprintf("workloads: the workload %s is already registered", w.Name))
	}
	for _, list := range []*[]Workload{&builtin, &structures, &transactional, &watching} {
		*list = slices.DeleteFunc(*list, sameName)
	}
	at, _ := slices.BinarySearchFunc(defined, w.Name, func(d Workload, name string) int { return strings.Compare(d.Name, name) })
	defined = slices.Insert(defined, at, w)
}

// All returns the built-in workloads, and then those that were defined, by name.
func All() []Workload { return slices.Concat(builtin, structures, transactional, watching, defined) }

// ByName returns one of All.
func ByName(name string) (Workload, error) {
	for _, list := range [][]Workload{builtin, structures, transactional, watching, defined} {
		for i := range list {
			if list[i].Name == name {
				return list[i], nil
			}
		}
	}
	names := xslices.Map(All(), func(w Workload) string { return w.Name })
	return Workload{}, textfmt.Unknown("workload", name, names)
}

func collectionOf(make func(CollectionOptions) Layered) func(Options) Layered {
	return func(o Options) Layered {
		return make(CollectionOptions{RegisterOptions: o.RegisterOptions, Blind: o.Blind, Removes: o.Removes, Amounts: o.Amounts})
	}
}

func lockOf(fenced bool) func(Options) Layered {
	return func(o Options) Layered {
		// Half of the lease is how long a store should work on a write.
		return Lock(LockOptions{RegisterOptions: o.RegisterOptions, Lease: o.OpTimeout, Fenced: fenced})
	}
}

func model(name string) func(*checkers.JudgeOptions) {
	return func(o *checkers.JudgeOptions) { o.Linearizable.Model = name }
}

func judgeBank(o *checkers.JudgeOptions) {
	o.Linearizable.Model, o.Linearizable.Balances = checkers.ModelBank, BankOptions{}.Balances()
	for _, b := range o.Linearizable.Balances {
		o.Bank.Total += b
	}
}

// durable completes built-in workloads with what all of them have: write-once keys, and a check
// for lost writes.
func durable(all []Workload) []Workload {
	for i := range all {
		w := &all[i]
		w.WritesOnce = true
		if !w.AimsAt(checkers.NoLostWrites) {
			w.Also = append(slices.Clip(w.Also), checkers.NoLostWrites)
		}
	}
	return all
}

// builtin are in the order of the documentation.
var builtin = durable([]Workload{
	{Name: "register", Doc: "reads and writes of registers", Tunable: true,
		// The model has all of the register's operations.
		Kinds: []history.F{history.Read, history.Write}, Judge: model(checkers.ModelCASRegister),
		Make: func(o Options) Layered { return Layered{Workload: newRegister(o.RegisterOptions, o.coldKeys())} }},
	{Name: "cas-register", Doc: "reads, writes and compare-and-set on registers", Tunable: true, NeedsCAS: true,
		Kinds: []history.F{history.Read, history.Write, history.CAS}, Judge: model(checkers.ModelCASRegister),
		Make: func(o Options) Layered {
			options := CASRegisterOptions{RegisterOptions: o.RegisterOptions, Speculate: o.Speculate}
			return Layered{Workload: newCASRegister(options, o.coldKeys())}
		}},
	{Name: "set", Doc: "adds to sets, and reads of whole sets", Model: checkers.ModelSet,
		Kinds: []history.F{history.ReadAll, history.Add}, Judge: model(checkers.ModelSet),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostElements, checkers.Recovers},
		Make:   collectionOf(Set), Use: UseChanged, Blind: UseBlind},
	{Name: "counter", Doc: "increments and reads of counters", Model: checkers.ModelCounter,
		Kinds: []history.F{history.Read, history.Add}, Judge: model(checkers.ModelCounter),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.Recovers, checkers.Counted},
		Make:   collectionOf(Counter), Use: UseChanged, Blind: UseBlind},
	{Name: "append", Doc: "appends to lists, and reads of whole lists", Model: checkers.ModelList,
		Kinds: []history.F{history.ReadAll, history.Add}, Judge: model(checkers.ModelList),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostElements, checkers.Recovers},
		Make:   collectionOf(Append), Use: UseChanged, Blind: UseBlind},
	{Name: "bank", Doc: "transfers between accounts, and reads of all balances", Model: checkers.ModelBank,
		Kinds:  []history.F{history.ReadAll, history.Transfer},
		Claims: []checkers.Claim{checkers.Linearizable, checkers.Recovers, checkers.Conserved},
		Judge:  judgeBank,
		Make: func(o Options) Layered {
			return Bank(BankOptions{RegisterOptions: o.RegisterOptions, Apart: o.Blind})
		}, Use: UseChanged, Blind: UseSpread},
	{Name: "feed", Doc: "authors post to timelines, which followers read", OpsPerKey: 40, Model: checkers.ModelSet,
		Kinds: []history.F{history.ReadAll, history.Add}, Judge: model(checkers.ModelSet),
		Claims: []checkers.Claim{checkers.NoLostWrites, checkers.Converges, checkers.Recovers},
		Also:   []checkers.Claim{checkers.Linearizable, checkers.Available, checkers.MonotonicReads},
		Make:   func(o Options) Layered { return Feed(FeedOptions{RegisterOptions: o.RegisterOptions}) },
		Use:    UsePosted, Blind: UsePosted},
	{Name: "balance", Doc: "an app shows balances from a cache, which opening the details refreshes",
		Model:  checkers.ModelRegister,
		Kinds:  []history.F{history.Read, history.Write},
		Claims: []checkers.Claim{checkers.Recovers, checkers.ConvergesWhenRead},
		Also:   []checkers.Claim{checkers.Linearizable, checkers.FreshReads, checkers.Converges},
		Judge:  func(o *checkers.JudgeOptions) { o.Durability.Caches = true },
		Make:   func(o Options) Layered { return Balance(BalanceOptions{RegisterOptions: o.RegisterOptions}) },
		Use:    UseCached, Blind: UseCached},
	{Name: "lock", Doc: "appends to lists under leased locks", NeedsCAS: true, Model: checkers.ModelList,
		Kinds: []history.F{history.ReadAll, history.Add}, Judge: model(checkers.ModelList),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostElements}, Also: []checkers.Claim{checkers.Recovers},
		Make: lockOf(false), Use: UseLeased},
	{Name: "lock-fenced", Doc: "appends under leased locks, with fencing tokens", NeedsCAS: true, Model: checkers.ModelList,
		Kinds: []history.F{history.ReadAll, history.Add}, Judge: model(checkers.ModelList),
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostElements}, Also: []checkers.Claim{checkers.Recovers},
		Make: lockOf(true), Use: UseFenced},
	{Name: "siblings", Doc: "reads of all siblings, and writes that replace them", Tunable: true, Model: checkers.Siblings,
		Kinds:  []history.F{history.ReadAll, history.Write, history.Add},
		Claims: []checkers.Claim{checkers.FreshReads, checkers.NoLostWrites, checkers.Converges, checkers.Recovers},
		Also:   []checkers.Claim{checkers.Linearizable, checkers.Available},
		Make: func(o Options) Layered {
			return Layered{Workload: Siblings(SiblingsOptions{RegisterOptions: o.RegisterOptions})}
		}},
})
