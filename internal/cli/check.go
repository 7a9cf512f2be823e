package cli

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/decompress"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/save"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

const checkHelp = `Check histories that assay or a different tool recorded. FILE is a history,
a run directory, or "-" for standard input. The format is detected.

For each file, check prints "FILE: held|broken|unknown". The worst verdict is
the exit status. A run directory is checked against the claims of its run, and
any other history for linearizability, unless --claims is given.

See "help histories" for formats, "help models" for --model and "help claims"
for --claims.`

func (p *Program) checkCommand() *cobra.Command {
	k := check{program: p}
	var failedCAS, nilRead, memory, claimed, assumed string
	c := &cobra.Command{
		Use:   "check FILE…",
		Short: "check recorded histories",
		Long:  checkHelp,
		Example: `  assay check --model cas-register --failed-cas observed etcd_000.log
  assay check --model txn --claims snapshot-isolation -v history.edn
  assay check --model register --out results/checked history.jsonl
  assay check results/runs/sim-abd-3-2-2-kill-1
  assay check --claims no-stale-read,monotonic-reads history.jsonl`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, files []string) error {
			k.opts.FailedCAS, k.opts.NilRead = checkers.FailedCAS(failedCAS), checkers.NilRead(nilRead)
			k.opts.Assume = parseAssumptions(assumed)
			permits := rangecheck.Range[int]{Flag: "permits", Least: 1, Most: 1_000_000}
			if err := permits.Check(k.opts.Permits); err != nil && c.Flags().Changed("permits") {
				return err
			}
			if err := translateModel(c.Flags()); err != nil {
				return err
			}
			if err := k.opts.Validate(); err != nil {
				return err
			}
			if err := k.witnessFits(files); err != nil {
				return err
			}
			bytes, err := parseBytes(memory)
			if err == nil {
				err = rangecheck.Range[time.Duration]{Flag: "for", Most: rangecheck.Longest, Or: "0: no limit"}.Check(k.budget.Time)
			}
			recovery := rangecheck.Range[time.Duration]{Flag: "recover-within", Most: rangecheck.Longest}
			if err = cmp.Or(err, recovery.Check(k.recoverWithin)); err != nil {
				return err
			}
			k.budget.Memory, k.timed = bytes, c.Flags().Changed("for")
			k.claims, k.listed = defaultClaims(k.opts.Model), claimed != ""
			if k.listed {
				if k.claims, err = checkers.ParseClaims(claimed, checkers.Claims()); err != nil {
					return err
				}
				k.every = claimed == experiment.AllClaims
			}
			c.Flags().Visit(func(f *pflag.Flag) {
				if f.Name != "out" && f.Name != "witness" && f.Name != "json" && f.Name != "verbose" && f.Name != "color" {
					k.flags = append(k.flags, flagWords(f)...)
				}
			})
			return interruptible(c.Context(), func() error { return k.all(c.Context(), c.OutOrStdout(), files) })
		},
	}
	f := c.Flags()
	f.StringVar(&k.opts.Model, "model", "", `data model of the history (see "help models")`)
	f.StringVar(&claimed, "claims", "", `claims to check, or "all" (default: those of the run, or linearizable)`)
	f.StringVar(&k.initial, "initial", "", "initial value of every register, string or counter: a number, a string or nil (default nil)")
	f.IntVar(&k.opts.Permits, "permits", 0, "number of permits of a semaphore (default: that of the run, or 1)")
	f.BoolVar(&k.opts.Overdraft, "allow-overdraft", false, "allow negative balances in a bank")
	f.StringVar(&failedCAS, "failed-cas", string(checkers.DropFailedCAS),
		"meaning of a failed compare-and-set: observed, dropped or spurious")
	f.StringVar(&nilRead, "nil-read", string(checkers.NilAbsent), "meaning of a read of nil: absent or any")
	f.StringVar(&assumed, "assume", "",
		"assumptions that order register versions in transactions: "+strings.Join(checkers.Assumptions(), ", "))
	f.Var(&k.engine, "checker", "checker of linearizability: both, assay or porcupine (default both)")
	importFlags(f, &k.how)
	f.DurationVar(&k.recoverWithin, "recover-within", 0, "time limit of the claim recovers (default: that of the run, or 1m)")
	f.DurationVar(&k.budget.Time, "for", time.Minute, "time limit per file, after which the verdict is unknown; 0: no limit")
	f.StringVar(&memory, "memory", "4GiB", "memory limit per file, after which the verdict is unknown; 0: no limit")
	f.StringVar(&k.out, "out", "", "save each file's history, verdicts, page and minimal violation under this directory")
	f.StringVar(&k.witness, "witness", "", "print an order that explains a history that holds; --witness=FILE saves it as JSON lines")
	f.Lookup("witness").NoOptDefVal = printed
	f.BoolVar(&k.asJSON, "json", false, "print one JSON object per file")
	f.BoolVarP(&k.verbose, "verbose", "v", false, "also print the reason and the minimal violation")
	return c
}

// check is one invocation of assay check.
type check struct {
	program         *Program
	how             exchange.Importer
	opts            checkers.Options
	engine          checkers.Engine
	initial         string // the initial value of every key, unparsed
	budget          checkers.Budget
	recoverWithin   time.Duration // 0 means the run's value, or the default
	claims          []checkers.Claim
	of              *experiment.Spec // the run that is checked again; nil for a history from another tool
	record          results.Test     // of that run
	timed           bool             // --for was given
	listed          bool             // the claims were named
	unnamed         bool             // neither the model nor the claims were named
	every           bool             // check every claim that applies to the history
	flags           []string         // the given flags that affect the verdict
	out             string
	witness         string // the destination of the witness; "" if none is requested
	asJSON, verbose bool
	// amend, if not nil, completes the record of a history that is saved in a directory.
	amend func(t *results.Test, dir string)
}

// all checks each file. The worst verdict determines the exit status.
func (k *check) all(ctx context.Context, w io.Writer, files []string) error {
	worst, failed := checkers.Held, false
	count := map[checkers.Verdict]int{}
	var cross checkers.CrossCheck
	say := newTeller(ctx, os.Stderr, k.asJSON)
	defer say.end()
	for i, name := range files {
		say.part(float64(i)/float64(len(files)), "checking "+name)
		run, err := k.file(name)
		if err != nil {
			failed = true
			_ = say.beside(func() error { complain(err); return nil })
			continue
		}
		worst = checkers.Worst(worst, run.Verdicts.Verdict)
		count[run.Verdicts.Verdict]++
		cross.Add(checkers.CrossCheckOf(run.Verdicts.Results))
		order, err := k.witnessOf(run)
		if err != nil {
			worst = checkers.Worst(worst, checkers.Unknown)
			_ = say.beside(func() error { complain(fmt.Errorf("%s: no witness: %w", name, err)); return nil })
		}
		err = say.beside(func() error {
			if err := k.print(w, name, run, order); err != nil || run.Verdicts.Verdict != checkers.Broken || k.initial != "" {
				return err
			}
			if first, ok := perhapsFirst(run.History); ok {
				complain(fmt.Errorf("%s: no operation writes %s; if that is the initial value of every key, "+
					"use --initial %s", name, first, first))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	say.end()
	if cross.Keys > 0 && !k.asJSON && !k.verbose { // standard output has one line per file
		fmt.Fprintf(os.Stderr, "%s.\n", cross)
	}
	if !k.asJSON {
		if err := k.sum(files, count); err != nil {
			return err
		}
	}
	if failed && worst != checkers.Broken {
		return status{results.ExitFailed}
	}
	return exit(worst, nil)
}

// sum prints a summary of several results, and how to see details. It prints only to a terminal, because
// programs expect one line per file.
func (k *check) sum(files []string, count map[checkers.Verdict]int) error {
	if _, terminal := columns(os.Stderr); !terminal {
		return nil
	}
	var says string
	if len(files) > 1 {
		says = textfmt.Plural(len(files), "file") + ":"
		for _, v := range []checkers.Verdict{checkers.Held, checkers.Broken, checkers.Unknown} {
			says += fmt.Sprintf(" %s %s,", textfmt.Count(count[v]), v)
			files = files[count[v]:]
		}
		says += fmt.Sprintf(" %s could not be checked.", textfmt.Count(len(files)))
	}
	var hints []hint
	if count[checkers.Broken] > 0 && !k.verbose {
		hints = append(hints, hint{"Why", "add -v"})
	}
	if count[checkers.Broken] > 0 && k.out == "" {
		hints = append(hints, hint{"As pages", "add --out DIR"})
	}
	return answer(os.Stderr, says, hints...)
}

// file reads and checks the history of a file or a run directory.
func (all *check) file(name string) (*results.Run, error) {
	k, err := all.understand(name)
	if err != nil {
		return nil, err
	}
	if k.timed {
		k.startClock()
	}
	if path, ok := k.long(name); ok && k.witness == "" {
		run, err := k.stream(name, path)
		if !errors.Is(err, history.ErrNoStream) {
			return run, err
		}
	}
	run, err := inTime(&k, func(k *check) (*results.Run, error) { return k.read(name) })
	if errors.Is(err, errLate) {
		return k.unread(), nil
	} else if err != nil {
		return nil, err
	}
	reportIgnored(name, *k.how.Ignored)
	k.startClock()
	if k.unnamed {
		if err := k.guess(name, run.History); err != nil {
			return nil, err
		}
	}
	if err := k.begin(run.History); err != nil {
		return nil, err
	}
	if err := k.fitClaims(name, run.History); err != nil {
		return nil, err
	}
	if slices.Contains(k.claims, checkers.Linearizable) && !checkers.SeveralValues(run.History) {
		if k.opts.Model == "" {
			// Use the whole history, because a part may suggest a different model.
			if k.opts.Model = checkers.ModelOf(run.History); k.opts.Model == checkers.ModelMultiset {
				tellGuess(name, k.opts.Model)
			}
		}
		if k.every && k.opts.Model == checkers.ModelTxn {
			return k.judge(name, run) // check isolation levels instead of linearizability
		}
		if err := checkers.Suits(run.History, k.opts); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return k.judge(name, run)
}

// judge checks the claims on a history, and saves it if requested.
func (k *check) judge(name string, run *results.Run) (*results.Run, error) {
	in := run.Input()
	var judge checkers.JudgeOptions
	if k.of != nil {
		judge = k.of.Judging()
		if run.Account == nil {
			adaptToOlderRun(k.of, &in, &judge)
		}
	}
	judge.Engine, judge.SampleKeys = k.engine, false
	judge.Recovery.Within = cmp.Or(k.recoverWithin, judge.Recovery.Within)
	if k.listed { // a requested claim counts
		judge.Informational = nil
	}
	judge.Linearizable, judge.Fresh, judge.Values = k.opts, k.opts, k.opts
	judge.Durability.Options, judge.Sessions.Options = k.opts, k.opts
	judge.Staleness = checkers.StalenessOptions{Options: k.opts} // a run does not store its delays
	if k.every {
		k.claims = judge.Judgeable(in)
	}
	check := checkers.Check
	if k.of != nil && !k.listed {
		check = checkers.Judge
	}
	run.Reading, run.Verdicts = k.opts, &results.Verdicts{Results: check(in, k.claims, k.budget, judge)}
	if k.of == nil && !k.listed && len(k.claims) > 1 { // some default claims may not apply to the store
		run.Verdicts.Results, _ = checkers.DropIncidental(run.Verdicts.Results)
	}
	if k.of != nil && !k.listed {
		suspensions := experiment.Suspensions(k.of, in)
		run.Verdicts.Results = trial.CheckSuspended(in, run.Verdicts.Results, suspensions, k.budget, judge)
	}
	checkers.MarkTruncated(run.Verdicts.Results, run.History.Cut)
	if k.of != nil && !k.listed && run.Account != nil && run.Account.Aborted != nil {
		checkers.MarkInterrupted(run.Verdicts.Results)
	}
	k.advise(run.Verdicts.Results)
	k.weighFaults(run)
	if k.asJSON || k.verbose || k.out != "" {
		k.minimize(judge, in, run.Verdicts.Results) // it may withdraw a violation
	}
	run.Verdicts.Verdict = checkers.Overall(run.Verdicts.Results)
	if err := checkers.Disagreement(run.Verdicts.Results); err != nil {
		return run, k.saveDisagreement(name, run, err)
	}
	if k.out == "" {
		return run, nil
	}
	return run, k.keep(name, run)
}

// weighFaults recomputes whether the faults of a run were survivable.
func (k *check) weighFaults(run *results.Run) {
	if k.of == nil {
		return
	}
	v := run.Verdicts
	run.Test.Survives = k.record.Survives
	v.Severity = trial.SeverityOf(&k.record, k.of.Schedule, &harness.Result{History: run.History, Account: run.Account})
	if !k.listed {
		trial.DemandBeyond(&k.record, v.Results, v.Severity)
	}
}

// StreamFrom is the smallest size at which a file of registers or transactions is checked as a stream. Loading a
// file takes about four times its size in memory.
const StreamFrom = 32 << 20

// long reports whether a history is checked as a stream, and returns its file.
func (k *check) long(name string) (path string, ok bool) {
	registers := !k.listed && k.out == "" && (k.opts.Model == checkers.ModelRegister || k.opts.Model == checkers.ModelCASRegister)
	if k.of != nil || openmodel.Custom(k.opts.Model) || !registers && k.levels() == nil {
		return "", false
	}
	name, err := historyFile(name)
	if err != nil {
		return name, false
	}
	return name, decompress.Size(name) >= StreamFrom
}

// levels returns the claims if all of them are isolation levels, and else nil.
func (k *check) levels() []checkers.Claim {
	other := func(c checkers.Claim) bool { return !checkers.IsLevel(c) }
	switch {
	case k.opts.Model == checkers.ModelTxn && k.every:
		return slices.DeleteFunc(checkers.Claims(), other)
	case k.opts.Model != checkers.ModelTxn && k.opts.Model != "" || slices.ContainsFunc(k.claims, other):
		return nil
	}
	return k.claims
}

// stream checks a file without holding it in memory, so it returns no history. Most of its allocations are
// short-lived, so it makes the garbage collector run more often.
func (k *check) stream(name, path string) (*results.Run, error) {
	if err := k.begin(&history.History{}); err != nil {
		return nil, history.ErrNoStream // a string value needs the history's string table
	}
	defer debug.SetGCPercent(debug.SetGCPercent(25))
	read := func(to history.Sink) (cut, err error) {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		return k.how.Stream(f, path, to)
	}
	budget := k.streamBudget(path)
	found, err := inTime(k, func(k *check) (found []checkers.Result, err error) {
		var cut error
		if levels := k.levels(); levels != nil {
			found, cut, err = checkers.CheckTxnStream(read, levels, k.opts, budget)
		} else {
			found = make([]checkers.Result, 1)
			found[0], cut, err = checkers.JudgeOptions{Linearizable: k.opts, Engine: k.engine}.CheckStream(read, budget)
		}
		checkers.MarkTruncated(found, cut)
		return found, err
	})
	if errors.Is(err, errLate) {
		return k.unread(), nil
	} else if err != nil {
		return nil, err
	}
	if err := checkers.Disagreement(found); err != nil {
		return nil, fmt.Errorf("%w, which is in %s", err, path)
	}
	reportIgnored(name, *k.how.Ignored)
	k.advise(found)
	run := &results.Run{Verdicts: &results.Verdicts{Verdict: checkers.Overall(found), Results: found}}
	if k.out != "" {
		run.Path, err = k.keepViolations(name, read, found)
	}
	return run, err
}

// keepViolations saves the violating part of a transaction stream as a history, and returns the directory.
func (k *check) keepViolations(name string, read func(history.Sink) (cut, err error), found []checkers.Result) (string, error) {
	broken := slices.DeleteFunc(slices.Clone(found), func(r checkers.Result) bool { return r.Verdict != checkers.Broken })
	if len(broken) == 0 {
		complain(fmt.Errorf("%s: nothing was saved: for a history this long, --out saves only violations", name))
		return "", nil
	}
	h, err := inTime(k, func(*check) (*history.History, error) { return checkers.PartOfStream(read, broken) })
	if errors.Is(err, errLate) {
		complain(fmt.Errorf("%s: nothing was saved: the time ran out while rereading the violations; use a longer --for", name))
		return "", nil
	} else if err != nil {
		return "", err
	}
	part := *k
	part.budget.Deadline = time.Time{}   // it is small, and its verdicts must be those of the whole
	part.every, part.claims = false, nil // a claim that holds on the part may not hold on the whole
	for _, r := range broken {
		part.claims = append(part.claims, r.Claim)
	}
	run, err := part.judge(name, &results.Run{History: h, Test: results.Test{Name: "an excerpt of " + name}})
	return run.Path, err
}

// keep saves one file's history as a run directory.
func (k *check) keep(name string, run *results.Run) error {
	short := "stdin"
	if name != "-" {
		short = strings.ReplaceAll(filepath.Base(filepath.Clean(name)), `\`, "-") // a Windows path
	}
	dir, err := results.Create(k.out, short)
	if err != nil {
		return err
	}
	run.Path = dir.Path()
	run.Test = results.Test{Name: cmp.Or(run.Test.Name, name),
		Plan: results.Plan{Workload: k.opts.Model, Claims: k.claims}, Assay: results.ThisBuild(),
		Replay: slices.Concat(results.Program(), []string{"check"}, k.flags, []string{name})}
	run.Test.Survives = k.record.Survives
	if k.of != nil && !k.listed { // a later check must use the same run's options
		run.Test = k.record
	}
	if k.amend != nil {
		k.amend(&run.Test, run.Path)
	}
	sum := run.History.Hash()
	run.Verdicts.HistoryHash = hex.EncodeToString(sum[:])
	if run.Replicas != nil {
		run.Replicas.Of = run.Verdicts.HistoryHash
	}
	if err := save.Recorded(dir, run.Test, nil, run.History); err != nil {
		return err
	}
	return save.Finish(dir, run, k.opts)
}

// checked is the --json output for one claim.
type checked struct {
	checkers.Result
	// Story has one line per operation of the minimal counterexample. Because says why no order explains them,
	// and numbers them from 1.
	Story   []results.Step `json:"story,omitempty"`
	Because []string       `json:"because,omitempty"`
}

func (k *check) print(w io.Writer, name string, run *results.Run, order *witness) error {
	if k.asJSON {
		return k.printJSON(w, name, run, order)
	}
	width := lineWidth(w)
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", textfmt.Printable(name), run.Verdicts.Verdict)
	all := run.Verdicts.Results
	switch {
	case k.listed || len(all) > 1 && k.verbose:
		k.printClaims(&b, width, run, all)
	case len(all) > 1:
		held := func(r checkers.Result) bool { return r.Verdict == checkers.Held }
		k.printClaims(&b, width, run, slices.DeleteFunc(slices.Clone(all), held))
	case all[0].Isolation != nil:
		b.WriteString(textfmt.Wrap(width, "  ", "    ", fmt.Sprintf("%s: %s", all[0].Claim, k.reason(run, &all[0]))))
	case k.verbose:
		b.WriteString(textfmt.Wrap(width, "  ", "  ", k.reason(run, &all[0])))
	}
	if k.verbose {
		if cross := checkers.CrossCheckOf(all); cross.Keys > 0 {
			b.WriteString(textfmt.Wrap(width, "  ", "  ", cross.String()+"."))
		}
		for _, line := range results.SeverityStory(run) {
			b.WriteString(textfmt.Wrap(width, "  ", "  ", line))
		}
	}
	if k.verbose && run.History != nil {
		printViolations(&b, width, run)
	}
	order.tell(&b, width)
	if run.Path != "" && k.verbose {
		fmt.Fprintf(&b, "  saved in %s\n", run.Path)
	}
	if err := show(w, b.String()); err != nil {
		return err
	}
	if !k.listed && !k.verbose && len(all) == 1 && all[0].Verdict == checkers.Unknown && all[0].Isolation == nil {
		complain(fmt.Errorf("%s: %s", name, all[0].Reason))
	}
	return nil
}

// printViolations prints the steps of each violation, unless an earlier claim has the same steps.
func printViolations(b *strings.Builder, width int, run *results.Run) {
	printedFor := map[string]checkers.Claim{}
	for _, r := range run.Verdicts.Results {
		if r.Verdict != checkers.Broken {
			continue
		}

		story := results.ViolationStory(run, &r, width-2)
		_, steps, _ := strings.Cut(story, "\n")
		if earlier, printed := printedFor[steps]; printed && steps != "" {
			story = fmt.Sprintf("The steps for %s also break %s.\n", earlier, r.Claim)
		} else {
			printedFor[steps] = r.Claim
		}

		for line := range strings.Lines(story) {
			b.WriteString("  " + line)
		}
	}
}

// printJSON prints the single default claim as an object, and named or multiple claims as a list.
func (k *check) printJSON(w io.Writer, name string, run *results.Run, order *witness) error {
	var all []checked
	for i := range run.Verdicts.Results {
		c := checked{Result: run.Verdicts.Results[i]}
		if c.Verdict == checkers.Broken {
			c.Story, c.Because = results.Violation(run, &c.Result)
		}
		all = append(all, c)
	}
	if !k.listed && len(all) == 1 {
		return json.NewEncoder(w).Encode(struct {
			File string `json:"file"`
			checked
			Path    string   `json:"path,omitempty"` // of the directory
			Witness *witness `json:"witness,omitempty"`
		}{name, all[0], run.Path, order})
	}
	return json.NewEncoder(w).Encode(struct {
		File     string            `json:"file"`
		Verdict  checkers.Verdict  `json:"verdict"`
		Results  []checked         `json:"results"`
		Path     string            `json:"path,omitempty"`
		Severity *results.Severity `json:"severity,omitempty"`
		Witness  *witness          `json:"witness,omitempty"`
	}{name, run.Verdicts.Verdict, all, run.Path, run.Verdicts.Severity, order})
}

// parseBytes reads a size such as 512MiB or 4GiB.
func parseBytes(s string) (uint64, error) {
	num, shift := s, 0
	for i, unit := range []string{"KiB", "MiB", "GiB"} {
		if n, ok := strings.CutSuffix(s, unit); ok {
			num, shift = n, 10*(i+1)
		}
	}
	n, err := strconv.ParseUint(num, 10, 64)
	if err != nil || n > 1<<63>>shift {
		return 0, fmt.Errorf("%q is not a size: use a value such as 512MiB or 4GiB", s)
	}
	return n << shift, nil
}
