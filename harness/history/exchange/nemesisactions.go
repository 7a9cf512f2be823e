package exchange

import (
	"cmp"
	"slices"
	"strings"
)

// A faultClass has the words with which nemeses name faults that one action can heal together: those of jepsen.nemesis
// and jepsen.nemesis.combined, and what other tests call the same.
type faultClass struct {
	name         string
	begins, ends []string
	nouns        []string // name the class only beside another verb, as in :reset-network
}

const (
	classKill      = "kill"
	classPartition = "partition"
	classRemove    = "remove"
	classCorrupt   = "corrupt"
	classUnnamed   = "nemesis" // of a bare :start
	anyClass       = "*"
)

var faultClasses = []faultClass{
	{name: classKill, begins: []string{"kill", "crash", "terminate", "shutdown"}, ends: []string{"restart", "revive", "recover"}},
	{name: "pause", begins: []string{"pause", "suspend", "freeze"}, ends: []string{"resume", "continue", "unpause", "unfreeze", "thaw"}},
	{name: "clock", begins: []string{"bump", "skew", "strobe"}, ends: []string{"reset"}, nouns: []string{"clocks"}},
	{name: "slow", begins: []string{"slow", "flaky"}, ends: []string{"fast"}},
	{name: "packet", nouns: []string{"packets"}},
	{
		name:   classPartition,
		begins: []string{"partition", "isolate", "split", "disconnect", "cut", "sever", "netsplit", "blackhole"},
		ends:   []string{"heal", "reconnect", "rejoin", "unpartition"},
		nouns:  []string{"partitions", "partitioner", "isolation", "network", "net"},
	},
	{name: classRemove, begins: []string{"remove", "leave", "shrink", "decommission"}, ends: []string{"add", "join", "grow"}},
	{name: classCorrupt, begins: []string{"corrupt", "bitflip", "truncate", "wipe"}},
}

var (
	// healingWords end a fault of the class that the other words name, as in :clear-partition.
	healingWords = []string{"heal", "recover", "restore", "repair", "fix", "clear", "reset", "remove", "end"}
	// processWords name what a nemesis starts and stops if that is a process instead of a fault.
	processWords = []string{"node", "nodes", "server", "servers", "process", "processes", "db", "service", "member"}
	// generalWords do not restrict which faults of its class an action heals.
	generalWords = slices.Concat(processWords, []string{"all", "everything", "cluster", "fault", "faults", "nemesis"})
)

// An action is what an attempt means. It both begins and ends a fault if that is over when the attempt returns.
type action struct {
	kind         string // of the fault
	class        string
	subject      string // what distinguishes faults of one class: pd in :kill-pd, ring in :partition-ring
	begins, ends bool
	// verb is "start" or "stop" if the words name no class, so that the meaning depends on the other actions.
	verb string
}

// heals reports whether an action that ends faults applies to one of a class and a subject.
func (a action) heals(class, subject string) bool {
	if a.class == anyClass {
		return class != classRemove
	}
	return a.class == class && (a.subject == "" || a.subject == subject)
}

// actionsOf interprets the attempts of a nemesis. An action that is not understood neither begins nor ends a fault.
func actionsOf(attempts []attempt, nodes []string) []action {
	actions := make([]action, len(attempts))
	for i := range attempts {
		actions[i] = actionOf(attempts[i].first.words)
	}
	resolveStartStop(actions, attempts, nodes)

	kills := slices.ContainsFunc(actions, func(a action) bool { return a.class == classKill && a.begins })
	for i := range actions {
		a, report := &actions[i], attempts[i].last
		restartsAlone := a.class == classKill && a.ends && !kills
		switch {
		case a.class != anyClass && report.healedNetwork():
			// Jepsen's partitioner removes every rule, whichever action has added it.
			*a = action{class: classPartition, ends: true}
		case restartsAlone && slices.Contains(report.words, "restart"):
			a.begins = true
		case restartsAlone && slices.Contains(report.words, "recover"):
			a.class = classPartition
		}
	}
	return actions
}

// actionOf reads a function by its first word, or by its last.
func actionOf(words []string) action {
	if verb, rest := cutVerb(words, []string{"start", "stop"}); verb != "" {
		return startOrStop(verb, rest)
	}

	if verb, rest := cutVerb(words, healingWords); verb != "" {
		if class, subject := classIn(rest); class != "" {
			return action{class: class, subject: subject, ends: true}
		}
		if meansAll(rest) && verb != "remove" {
			return action{class: anyClass, ends: true}
		}
	}

	for _, c := range faultClasses {
		begin, afterBegin := cutVerb(words, c.begins)
		end, afterEnd := cutVerb(words, c.ends)
		a := action{kind: c.name, class: c.name, begins: begin != "", ends: end != ""}
		switch {
		case a.begins && a.ends: // as in :kill-and-restart
			return a
		case a.begins:
			a.subject = c.subjectOf(afterBegin)
		case a.ends:
			a.subject = c.subjectOf(afterEnd)
		default:
			continue
		}

		if c.name == classRemove && a.subject != "" { // :add-latency changes no membership
			continue
		}
		a.ends = a.ends || c.name == classCorrupt
		return a
	}

	if len(words) == 1 && slices.Contains(healingWords, words[0]) {
		return action{class: classPartition, ends: true}
	}
	return action{}
}

// startOrStop reads a function such as :start-partition, :stop-db or :start.
func startOrStop(verb string, rest []string) action {
	a := action{kind: cmp.Or(strings.Join(rest, "-"), classUnnamed), begins: verb == "start", ends: verb == "stop"}
	a.class, a.subject = classIn(rest)
	if a.class == "" {
		a.verb = verb
		a.class = a.kind
		a.subject = faultClass{}.subjectOf(rest)
	} else if len(rest) == 1 && a.class != classRemove { // An export has :start-leave for the kind leave.
		a.kind = a.class
	}
	return a
}

// cutVerb removes the first or the last word if it is one of the verbs.
func cutVerb(words, verbs []string) (verb string, rest []string) {
	last := len(words) - 1
	switch {
	case last >= 0 && slices.Contains(verbs, words[0]):
		return words[0], words[1:]
	case last >= 0 && slices.Contains(verbs, words[last]):
		return words[last], words[:last]
	}
	return "", words
}

// classIn returns the class that some of the words name, or "", and the subject that the others name.
func classIn(words []string) (class, subject string) {
	for _, c := range faultClasses {
		if slices.ContainsFunc(words, c.isNamedBy) {
			return c.name, c.subjectOf(words)
		}
	}
	return "", ""
}

func (c faultClass) isNamedBy(word string) bool {
	return word == c.name || slices.Contains(c.begins, word) || slices.Contains(c.nouns, word)
}

func (c faultClass) subjectOf(words []string) string {
	general := func(word string) bool { return c.isNamedBy(word) || slices.Contains(generalWords, word) }
	return strings.Join(slices.DeleteFunc(slices.Clone(words), general), "-")
}

// meansAll reports whether the words after a verb stand for every fault, as in :heal-all.
func meansAll(words []string) bool {
	return slices.Contains([]string{"all", "everything", "faults", "all-faults"}, strings.Join(words, "-"))
}
