package cli

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// ofRun takes the claims and the model from a run directory, unless the user has specified them.
func (k *check) ofRun(name string) error {
	run, err := results.Peek(name)
	if err != nil {
		return err
	}
	opts, initial, ok := checkedBefore(&run.Test)
	if !ok {
		spec, err := k.program.storedSpec(run)
		if err != nil {
			return err
		}
		k.record = run.Test
		k.of, opts = &spec, spec.Judging().Linearizable // without a model, the operations imply one
	}
	if k.opts.Model == "" {
		if k.opts.Assume != nil {
			opts.Assume = k.opts.Assume
		}
		if k.opts.FailedCAS == checkers.SpuriousFailedCAS {
			opts.FailedCAS = k.opts.FailedCAS
		}
		opts.Overdraft = opts.Overdraft || k.opts.Overdraft
		k.opts, k.initial = opts, cmp.Or(k.initial, initial)
		if earlier := run.Test.Replay; ok && !k.listed { // the saved check must use the same options
			k.flags = slices.Concat(earlier[commandAt(earlier)+1:len(earlier)-1], k.flags)
		}
	}
	if !k.listed && len(run.Test.Claims) > 0 {
		k.claims = run.Test.Claims
	}
	return nil
}

// inherit interprets a history in a run directory as the run did, unless the user names another model.
// Operations alone do not distinguish a queue from a multiset, or give a semaphore's permits. A claim's minimal
// counterexample is checked against that claim.
func (k *check) inherit(name string) {
	dir, file := name, filepath.Base(name)
	claim, violation := strings.CutPrefix(strings.TrimSuffix(file, filepath.Ext(file)), rundir.CounterexamplePrefix)
	if violation || file == rundir.HistoryFile {
		dir = filepath.Dir(name)
	}
	run := check{program: k.program}
	if _, ok := openRun(dir); !ok || run.ofRun(dir) != nil {
		return
	}
	model := run.opts.Model
	if model == "" && slices.ContainsFunc(run.claims, checkers.IsLevel) {
		model = checkers.ModelTxn
	}
	unambiguous := model == checkers.ModelTxn || model == checkers.ModelWatch || model == etcdreport.Model ||
		slices.Contains(verdict.Structures(), model)
	if cmp.Or(k.opts.Model, model) != model || !unambiguous {
		return
	}
	var flags []string // saved with this check
	if k.opts.Permits == 0 && run.opts.Permits != 0 {
		k.opts.Permits, flags = run.opts.Permits, []string{"--permits", strconv.Itoa(run.opts.Permits)}
	}
	if k.opts.Model == "" {
		k.opts.Model, flags = model, append(flags, "--model", model)
		if k.opts.Assume == nil && run.opts.Assume != nil {
			k.opts.Assume, flags = run.opts.Assume, append(flags, "--assume", listAssumptions(run.opts.Assume))
		}
		if !k.listed {
			k.claims = defaultClaims(model)
			if d, known := checkers.Define(checkers.Claim(claim)); known && d.Models != nil {
				k.claims = []checkers.Claim{d.Claim}
			}
		}
	}
	k.flags = slices.Concat(k.flags, flags)
}

// checkedBefore returns the options of the earlier check that saved a directory. It reports false if a run saved
// the directory.
func checkedBefore(t *results.Test) (opts checkers.Options, initial string, ok bool) {
	if at := commandAt(t.Replay); at > 0 && t.Replay[at] == "check" {
		for i := at + 1; i+1 < len(t.Replay); i++ {
			switch word := t.Replay[i+1]; t.Replay[i] {
			case "--model":
				opts.Model = word
			case "--failed-cas":
				opts.FailedCAS = checkers.FailedCAS(word)
			case "--nil-read":
				opts.NilRead = checkers.NilRead(word)
			case "--permits":
				opts.Permits, _ = strconv.Atoi(word) // that check has parsed it
			case "--assume":
				opts.Assume = parseAssumptions(word)
			case "--allow-overdraft=true":
				opts.Overdraft = true
			case "--initial":
				initial = word
			}
		}
		return opts, initial, true
	}
	return opts, "", false
}

// commandAt returns the index of the subcommand in a command line: the last word before its flags and arguments.
// It returns 0 if there is none.
func commandAt(words []string) int {
	at := slices.IndexFunc(words, func(w string) bool { return strings.HasPrefix(w, "-") })
	if at < 0 { // no flags, and one argument
		at = len(words) - 1
	}
	return max(at-1, 0)
}

// byItself adds a remedy to the error for a history that can be checked only without its run.
func byItself(err error) error {
	return fmt.Errorf("%w (to check the history alone, use --model or --claims)", err)
}

// understand determines how to interpret one file's operations.
func (k *check) understand(name string) (check, error) {
	one := *k
	one.how.Ignored = new([]string)
	_, isRun := openRun(name)
	if isRun && (k.opts.Model == "" || k.listed) {
		if err := one.ofRun(name); err != nil && !k.listed {
			return one, byItself(err)
		}
	}
	one.inherit(name)
	if !isRun && one.opts.Model == "" {
		if _, err := os.Stat(name); err != nil && name != "-" {
			return one, err
		}
		one.unnamed = !k.listed
	}
	if openmodel.Named(one.opts.Model) != nil || one.opts.Model == checkers.ModelWatch {
		one.how.Model = one.opts.Model
	}
	eventual := slices.Contains(verdict.EventualCounters(), one.opts.Model) ||
		!one.every && slices.Contains(one.claims, checkers.EventuallyCounted)
	counts := eventual || one.opts.Model == checkers.ModelCounter || !one.every && slices.Contains(one.claims, checkers.Counted)
	one.how.Collections, one.how.Integers = !counts, one.opts.Model == checkers.ModelPriorityQueue
	return one, nil
}

// begin sets the initial value of every key: a number, or a string in a history of strings.
func (k *check) begin(h *history.History) error {
	if k.initial == "" {
		return nil
	}
	v, err := parseInitial(k.initial)
	if (len(h.Texts) > 0 || err != nil && readsOnlyNil(h)) && k.initial != "nil" {
		at := slices.Index(h.Texts, k.initial)
		if at < 0 {
			at = len(h.Texts)
			h.Texts = append(h.Texts, k.initial)
		}
		v, err = history.Value(at), nil
	}
	if err != nil && holdsAnyValue(h, k.opts.Model) {
		v, err = unusedNumber(h), nil
		h.Names = map[history.Value]string{v: k.initial}
	}
	if err != nil {
		return err
	}
	k.opts.Initial = &v
	named := k.opts
	named.Model = cmp.Or(named.Model, checkers.ModelOf(h))
	if err := named.Validate(); err != nil {
		return fmt.Errorf("--initial %s: %w", k.initial, err)
	}
	return nil
}

// holdsAnyValue reports whether a history is one of registers, whose initial value need not be a number even if all
// others are.
func holdsAnyValue(h *history.History, model string) bool {
	registers := []string{
		checkers.ModelRegister, checkers.ModelCASRegister, checkers.ModelKV, checkers.ModelMultiRegister, checkers.ModelTxn,
	}
	return len(h.Ops) > 0 && slices.Contains(registers, cmp.Or(model, checkers.ModelOf(h)))
}

// unusedNumber returns a value that no operation of a history of numbers writes or reads.
func unusedNumber(h *history.History) history.Value {
	const lowest = math.MaxInt64 - math.MaxInt32 // Above it, few values of a history need to be remembered.
	used := make(map[history.Value]bool)
	note := func(values ...history.Value) {
		for _, v := range values {
			if v >= lowest {
				used[v] = true
			}
		}
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		note(o.Arg, o.Arg2, o.Out)
		for _, m := range h.TxnOf(o) {
			note(m.Value)
		}
	}

	v := history.Value(lowest)
	for used[v] {
		v++
	}
	return v
}

// readsOnlyNil reports whether a history has operations but no value, so that it may be one of
// texts. The counterexample of a read that missed the initial value is such a history.
func readsOnlyNil(h *history.History) bool {
	return len(h.Ops) > 0 && !slices.ContainsFunc(h.Ops, func(o history.Op) bool {
		if o.F == history.Transact {
			return slices.ContainsFunc(h.TxnOf(&o), func(m history.Mop) bool { return m.F != history.Read || m.Value != history.Nil })
		}
		return o.F != history.Delete && (o.F != history.Read || o.Out != history.Nil)
	})
}

// perhapsFirst returns a likely initial value: the only one that was read from registers but never written.
func perhapsFirst(h *history.History) (text string, ok bool) {
	if h == nil {
		return "", false
	}
	written := map[history.Value]bool{history.Nil: true}
	for i := range h.Ops {
		switch o := &h.Ops[i]; o.F {
		case history.Read:
		case history.Write:
			written[o.Arg] = true
		case history.CAS:
			written[o.Arg2] = true
		default:
			return "", false
		}
	}
	first := history.Nil
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Read && o.Outcome == history.OK && !written[o.Out] && o.Out != first {
			if first != history.Nil {
				return "", false
			}
			first = o.Out
		}
	}
	return h.ValueText(first), first != history.Nil
}

func parseInitial(s string) (history.Value, error) {
	if s == "nil" {
		return history.Nil, nil
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || history.Value(n) == history.Nil {
		return 0, fmt.Errorf("--initial %q is neither a number nor nil", s)
	}
	return history.Value(n), nil
}
