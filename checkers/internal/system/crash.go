package system

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/crashsig"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// CheckNoCrash judges whether every process of the system lived until the run
// ended it. A process that exits, panics, is killed for want of memory, or refuses
// what it finds on its disk, is broken, whatever the clients could still see of
// the cluster. What faults kill is no crash. Nor is it one to stop on purpose when a fault
// lets the disk fail or has damaged the files, which is the safe thing to do:
// that is told, and the claim holds. So it is with a process that ends over the limit of a
// fault, of memory or of descriptors, for lack of a cluster after a total outage, or because of
// a membership change, and with one that stops itself under a [harness.Fence].
// The claim is unknown if damage is only a [doubtful] excuse, or if a process had [resumed] after its disk error.
//
// A history does not show it: the run's account does.
func CheckNoCrash(in verdict.Input, _ verdict.Budget) verdict.Result {
	res := verdict.Result{Claim: verdict.NoCrash, Key: -1}
	a := in.Account
	if a == nil {
		res.Code, res.Reason = code.Unsuitable, "the processes were not monitored: crashes are detected only in a run of assay"
		return res
	}
	crashed := slices.DeleteFunc(slices.Clone(a.Crashes), harness.Crash.Excused)
	doubted := slices.DeleteFunc(slices.Clone(a.Crashes), func(c harness.Crash) bool { return !doubtful(in, c) })
	late := slices.DeleteFunc(slices.Clone(a.Crashes), func(c harness.Crash) bool { return !resumed(in, c) })
	switch {
	case len(crashed) > 0:
		res.Verdict, res.Violations = verdict.Broken, len(crashed)
		res.Code, res.Detail, res.Reason = code.Crash, signature(&crashed[0]), crashes(crashed)+abortAdvice(in, crashed)
	case a.Unwatched != "":
		res.Code, res.Reason = code.NoEvidence, "crash detection failed: "+a.Unwatched
	case len(doubted) > 0:
		res.Code, res.Reason = code.Environment, "a process served requests from its damaged files before it crashed, so the damage may not be the cause: "+crashes(doubted)
	case len(late) > 0:
		res.Code = code.Environment
		res.Unexplained = true
		res.Reason = "a process accepted writes between a disk error and its exit, so the error may not be the cause: " + crashes(late)
	case len(a.Crashes) > 0:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("processes stopped only because of faults (%s): %s", textfmt.Plural(len(a.Crashes), "time"), excuses(a.Crashes))
		res.Reason += abortAdvice(in, a.Crashes)
	default:
		res.Verdict = verdict.Held
		res.Reason = fmt.Sprintf("no process crashed on %s", textfmt.Plural(a.Nodes, "node"))
	}
	return res
}

// doubtful reports whether a process that has ended on damaged files had accepted them: they were
// damaged before it started, and it served a client more than [harness.GivingUp] before its end.
// It is not accused either, since a store may read a file late, or hear from a peer what it lacks.
func doubtful(in verdict.Input, c harness.Crash) bool {
	if !c.Damaged || c.OutOf != "" || in.History == nil {
		return false
	}
	var started int64 // at the latest
	for _, f := range in.History.Faults {
		if f.Start > c.At || !slices.Contains(f.Nodes, c.Node) {
			continue
		}
		traits := in.Account.Traits(&f)
		if traits.Any(harness.Corrupts) {
			return false
		}
		if traits.Any(harness.Restarts) {
			started = max(started, f.End)
		}
	}
	return slices.ContainsFunc(in.History.Ops, func(o history.Op) bool {
		return serverOf(&o) == c.Node && o.Served() && o.Call > started && o.Return < c.At-int64(harness.GivingUp)
	})
}

// resumed reports whether a process that exited after a disk error had gone back to work: it acknowledged a write
// that began more than [harness.GivingUp] after its disk was healed. A slow shutdown usually accepts none.
func resumed(in verdict.Input, c harness.Crash) bool {
	if c.DiskError == "" || c.OutOf != "" || in.History == nil {
		return false
	}
	var healed int64
	for _, f := range in.History.Faults {
		if f.Start <= c.At && slices.Contains(f.Nodes, c.Node) && in.Account.Traits(&f).Any(harness.FailsDisk) {
			healed = max(healed, f.End)
		}
	}
	return healed > 0 && slices.ContainsFunc(in.History.Ops, func(o history.Op) bool {
		return serverOf(&o) == c.Node && o.Call-healed > int64(harness.GivingUp) && o.Return < c.At && changesData(in.History, &o)
	})
}

// excuses tells each excuse of each node, with the first crash that had it.
func excuses(all []harness.Crash) string {
	type group struct {
		node   int
		excuse string
	}
	var order []group
	of := map[group][]harness.Crash{}
	for _, c := range all {
		g := group{c.Node, "after " + cmp.Or(c.DiskError, "damage to its files")}
		if c.OutOf != "" {
			g.excuse = "under a limit of " + string(c.OutOf)
		}
		if c.Outage {
			g.excuse = "for lack of a cluster after a total outage"
		}
		if c.Reconfigured {
			g.excuse = "because of a membership change"
		}
		switch c.Fenced {
		case harness.FenceClock:
			g.excuse = "under a clock fault"
		case harness.FenceIsolation:
			g.excuse = "while isolated from the majority"
		}
		if of[g] == nil {
			order = append(order, g)
		}
		of[g] = append(of[g], c)
	}
	told := make([]string, len(order))
	for i, g := range order {
		told[i] = g.excuse + " " + crashes(of[g])
		if of[g][0].Fenced != "" {
			told[i] += " (assay restarts such a node after the fault; promise no-crash to forbid the exit)"
		}
	}
	return strings.Join(told, "; ")
}

// crashes tells the first crash, and how many there are.
func crashes(all []harness.Crash) string {
	c := &all[0]
	when := view.Span(c.At) + " into the run"
	if c.At < 0 {
		when = view.Span(-c.At) + " before the workload began"
	}

	text := fmt.Sprintf("node %d %s, %s", c.Node, c.How, when)
	if call := panickedIn(c); call != "" {
		text += ", in " + call
	} else if end := quoteLog(c); !strings.Contains(c.How, end) {
		text += "; its log ends: " + end
	}
	if len(all) == 1 {
		return text
	}
	nodes := map[int]bool{}
	for i := range all {
		nodes[all[i].Node] = true
	}
	return fmt.Sprintf("%s (the first of %s on %s)", text, crashCount(len(all)), textfmt.Plural(len(nodes), "node"))
}

// variable matches what differs between repetitions of one message of the system under test:
// quoted strings, and words with digits.
var variable = regexp.MustCompile(`"[^"]*"|\S*\d\S*`)

// signature identifies a crash regardless of its node, its time and the values in its message. Nightly runs store
// signatures, so it must keep choosing the same line. A better one can only follow it.
func signature(c *harness.Crash) string {
	text, message, ok := strings.Cut(c.How, ": ")
	if ok {
		text += ": " + variable.ReplaceAllString(message, "#")
	}
	_, lastWords := harness.LastWords(c.Log)
	cause := cmp.Or(lastWords, textfmt.Clip(crashsig.FatalLine(c.Log), 200), logquote.LastLine(c.Log))
	if call := panickedIn(c); call != "" {
		return text + "; " + call
	}
	if strings.Contains(c.How, cause) {
		return text
	}
	text += "; " + variable.ReplaceAllString(cause, "#")

	// Without the fatal message, an entry that accepts one crash of a server could accept them all.
	fatal := fatalMessage(c)
	isCause := textfmt.Clip(fatal, 200) == textfmt.Uncolored(cause)
	if lastWords != "" || loggedByWorld(c) || isCause || !logquote.Identifies(c.Log, fatal) {
		return text
	}
	if strings.Contains(fatal, "{") { // An Erlang term has no spaces, so one digit would make all of it a value.
		fatal = strings.ReplaceAll(fatal, ",", ", ")
	}
	return crashsig.Refine(text, variable.ReplaceAllString(fatal, "#"))
}

// loggedByWorld reports whether the world has logged the crash itself, and so has put the cause last. Such a log
// includes the node's earlier processes.
func loggedByWorld(c *harness.Crash) bool { return c.Fatal == "" && strings.Contains(c.Log, c.How) }

func fatalMessage(c *harness.Crash) string { return cmp.Or(c.Fatal, logquote.Fatal(c.Log)) }

func crashCount(n int) string {
	if n == 1 {
		return "1 crash"
	}
	return textfmt.Count(n) + " crashes"
}

// panickedIn returns the call in which a simulated node has panicked, "" if its log does not
// say it: the stack follows the message, each call on a line that begins with a tab.
func panickedIn(c *harness.Crash) string {
	at := strings.LastIndex(c.Log, c.How)
	if at < 0 {
		return ""
	}
	_, stack, _ := strings.Cut(c.Log[at:], "\n\t")
	call, _, _ := strings.Cut(stack, "\n")
	return call
}

// quoteLog returns the fatal message of a crashed process, and the last line of its log.
func quoteLog(c *harness.Crash) string {
	if loggedByWorld(c) {
		return logquote.End(c.Log, "")
	}
	return logquote.End(c.Log, fatalMessage(c))
}
