package exchange

import (
	"slices"
	"strings"
)

// :start and :stop have opposite meanings in different tests. Jepsen's partitioner starts and stops a fault, and its
// combined nemesis starts the processes that it has killed. Only the other actions and the reports show which is meant.

// startStopUse describes how a nemesis uses one pair of functions, such as :start-kv and :stop-kv.
type startStopUse struct {
	started, stopped bool
	stoppedFirst     bool // and that was not reported as having no effect
	stopNamesNodes   bool
	ofNetwork        bool // a report shows a partition
	ofProcesses      bool // the name does, as in :stop-node
	// awaited means that the nemesis kills these processes, and has no other function that restarts them.
	awaited bool
}

// resolveStartStop interprets the actions that have only the verb start or stop.
func resolveStartStop(actions []action, attempts []attempt, nodes []string) {
	uses := make(map[string]*startStopUse)
	for i, a := range actions {
		if a.verb == "" {
			continue
		}
		if uses[a.kind] == nil {
			uses[a.kind] = newStartStopUse(a, actions)
		}
		uses[a.kind].note(a.verb, &attempts[i], nodes)
	}

	for i, a := range actions {
		if a.verb != "" {
			actions[i] = uses[a.kind].meaning(a)
		}
	}
}

func newStartStopUse(of action, all []action) *startStopUse {
	restart := action{class: classKill, subject: of.subject}
	kills := func(a action) bool { return a.begins && restart.heals(a.class, a.subject) }
	restarts := func(a action) bool { return a.ends && a.class == classKill && a.subject == of.subject }
	return &startStopUse{
		awaited:     slices.ContainsFunc(all, kills) && !slices.ContainsFunc(all, restarts),
		ofProcesses: slices.Contains(processWords, of.kind),
	}
}

func (u *startStopUse) note(verb string, a *attempt, nodes []string) {
	u.ofNetwork = u.ofNetwork || a.last.cutNetwork() || a.last.healedNetwork()
	if verb == "start" {
		u.started = true
		return
	}

	u.stopped = true
	u.stoppedFirst = u.stoppedFirst || (!u.started && !beginsWith(a.last.value, "not started"))
	u.stopNamesNodes = u.stopNamesNodes || len(a.targets(nodes)) > 0
}

// meaning returns what one of the actions does.
func (u *startStopUse) meaning(a action) action {
	stopsProcesses := u.stopNamesNodes && (u.stoppedFirst || u.awaited)
	startsProcesses := u.awaited && (!u.stopped || a.subject != "")
	switch {
	case u.ofNetwork:
		a.class = classPartition
		return a
	case !u.started && meansAll(strings.Split(a.kind, "-")):
		return action{class: anyClass, ends: true}
	case u.ofProcesses, stopsProcesses, startsProcesses:
		return action{kind: classKill, class: classKill, subject: a.subject, begins: a.ends, ends: a.begins}
	case !u.started && a.subject == "":
		return action{class: classPartition, ends: true}
	case u.started && u.stopped && (u.stoppedFirst || u.awaited): // Either of the two may begin the fault.
		return action{}
	}
	return a
}
