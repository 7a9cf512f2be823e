package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A Cluster is what a fault list can refer to in one system at one size.
type Cluster struct {
	System harness.System // nil: a system without optional interfaces
	Nodes  int
	// Added is how many further nodes a script adds. Its faults may name them.
	Added int
	Roles []harness.Role
	// Zones place the initial nodes. They depend on the run, so [ClusterOf] does not set them.
	Zones harness.Zones
	// Upgradable are the nodes that have the variant [harness.Upgraded]. That depends on the world, so
	// [ClusterOf] does not set it.
	Upgradable []int
	// FitFailover fits the default lengths of faults to the time that a system with a leader takes to fail over; see
	// "Failovers" in the package documentation. It is meant for worlds that run in real time.
	FitFailover bool
	// BasePhase is the length of a fault phase beyond which entries without a timing get more episodes, and not
	// only longer ones. With 0 they get about three in a phase of any length.
	BasePhase time.Duration
}

// ClusterOf describes a system. It has no roles at a size that the system rejects; see [harness.RolesOf].
func ClusterOf(system harness.System, nodes int) Cluster {
	roles, _ := harness.RolesOf(system, nodes)
	return Cluster{System: system, Nodes: nodes, Roles: roles}
}

// RoleNames returns the names of the roles.
func (c Cluster) RoleNames() (names []string) {
	return xslices.Map(c.Roles, func(r harness.Role) string { return r.Name })
}

// States returns the states that faults can target, apart from the leader.
func (c Cluster) States() []string { return harness.StatesOf(c.System) }

// ActionNames returns the names of all actions.
func (c Cluster) ActionNames() (names []string) {
	return xslices.Map(harness.ActionsOf(c.System), func(a harness.Action) string { return a.Name })
}

// Routine returns the actions that an entry without a name draws from: those that do not need an
// outage, and whose default target exists in this cluster.
func (c Cluster) Routine() []harness.Action {
	return slices.DeleteFunc(slices.Clone(harness.ActionsOf(c.System)), func(a harness.Action) bool {
		target, err := c.targetOf(a)
		return a.AfterOutage || err != nil || c.checkTarget(target) != nil
	})
}

// role returns the nodes of the role with the given name.
func (c Cluster) role(name string) []int {
	return xslices.Find(c.Roles, func(r harness.Role) bool { return r.Name == name }).Nodes
}

// Canonical returns a fault list in the form that [Parse] accepts without knowing the system. The
// name of a zone, or else of a role or state, becomes zone=NAME, role=NAME or state=NAME, unless the kind has a
// variant or option of that name. If the system has [Cluster.Routine] actions, "all" gains the entry
// "action". The synonyms crash and skew become kill and clock. A list that needs no change is returned
// as it is.
func (c Cluster) Canonical(list string) (string, error) {
	listed, err := textfmt.Names(list)
	if err != nil {
		return "", err
	}
	hasAction := slices.ContainsFunc(listed, func(entry string) bool { return kindWord(entry) == harness.ActionKind })
	var out []string
	for _, entry := range listed {
		if entry, err = c.canonicalEntry(entry); err != nil {
			return "", err
		}
		if out = append(out, entry); (entry == "all" || entry == "mix") && !hasAction && len(c.Routine()) > 0 {
			out, hasAction = append(out, harness.ActionKind), true
		}
	}
	if !slices.Equal(out, listed) {
		list = strings.Join(out, ",")
	}
	_, err = Parse(list)
	return list, err
}

func kindWord(entry string) string { return entry[:strings.IndexAny(entry+":", ":@")] }

func (c Cluster) canonicalEntry(entry string) (string, error) {
	entry = resolveSynonyms(entry)
	fault, _, _ := strings.Cut(entry, "@")
	words := strings.Split(fault, ":")
	name := words[0]
	if now, ok := renamed[name]; ok {
		name = now.Kind
	}
	i := slices.IndexFunc(registered, func(k Kind) bool { return k.Name == name })
	if i < 0 || !registered[i].accepts("n0") {
		return entry, nil // Parse explains what is wrong
	}
	for j := 1; j < len(words); j++ {
		var err error
		if words[j], err = c.canonicalWord(&registered[i], words[j], words[1:j]); err != nil {
			return "", err
		}
	}
	return strings.Join(words, ":") + entry[len(fault):], nil
}

// canonicalWord resolves one word of an entry, given those before it.
func (c Cluster) canonicalWord(k *Kind, word string, before []string) (string, error) {
	zones, roles, states := c.Zones.Names(), c.RoleNames(), c.States()
	var actions []string
	if k.open && !slices.ContainsFunc(before, k.isName) {
		actions = c.ActionNames()
	}
	switch {
	case word == leader && slices.Contains(states, word):
		return statePrefix + word, nil
	case word == leader && slices.Contains(roles, word) && !c.led():
		return rolePrefix + word, nil
	case k.accepts(word), slices.Contains(actions, word):
		return word, nil
	case slices.Contains(zones, word):
		return zonePrefix + word, nil
	case slices.Contains(roles, word):
		return rolePrefix + word, nil
	case slices.Contains(states, word), word == harness.Follower:
		return statePrefix + word, nil
	case k.open && len(c.ActionNames()) == 0:
		return "", c.errNoActions()
	case actions != nil && textfmt.Nearest(word, slices.Concat(roles, states, targets)) == "":
		return "", textfmt.Unknown("action", word, actions)
	case zones == nil && roles == nil && states == nil && !k.open:
		return word, nil
	}
	known := slices.Concat(actions, k.Variants, zones, roles, states, xslices.Filter(targets, k.accepts))
	if len(before) > 0 && textfmt.Nearest(word, known) == "" && !k.open && strings.ContainsAny(word, "0123456789=") {
		return word, nil // a malformed amount, which Parse explains better
	}
	return "", textfmt.Unknown("variant or target of "+k.Name, word, xslices.SortedSet(known))
}

func (c Cluster) led() bool {
	_, ok := c.System.(harness.Led)
	return ok
}

func (c Cluster) name() string {
	if c.System == nil {
		return "the system"
	}
	return c.System.Name()
}

func (c Cluster) errNoActions() error {
	return fmt.Errorf("%s has no actions: add the key actions to the subject file; in Go, implement harness.Operable",
		c.name())
}

// CheckNames returns an error if an entry names a zone, a role, a state or an action that the cluster lacks.
func (c Cluster) CheckNames(s Spec) error {
	if zone, ok := zoneTarget.In(s.draw()); ok && !slices.Contains(c.Zones.Names(), zone) {
		return c.unknown("zone", zone, c.Zones.Names())
	}
	if role, ok := roleTarget.In(s.draw()); ok && !slices.Contains(c.RoleNames(), role) {
		return c.unknown("role", role, c.RoleNames())
	}
	if state, ok := stateTarget.In(s.draw()); ok && !slices.Contains(c.States(), state) {
		if state == harness.Follower && c.System != nil {
			return harness.CheckLed(c.System)
		}
		return c.unknown("state", state, c.States())
	}
	if builtin(s.Kind) == harness.ActionKind && s.Variant != "" && !slices.Contains(c.ActionNames(), s.Variant) {
		return c.unknown("action", s.Variant, c.ActionNames())
	}
	return nil
}

func (c Cluster) unknown(what, name string, known []string) error {
	if len(known) == 0 {
		return fmt.Errorf("unknown %s %q: %s has no %ss", what, name, c.name(), what)
	}
	return textfmt.Unknown(what, name, known)
}

// Check returns an error if an entry can never be scheduled in the cluster.
func (c Cluster) Check(s Spec) error {
	if err := c.checkTarget(s); err != nil {
		return err
	}
	switch {
	case builtin(s.Kind) == upgradeKind.Name && len(c.Upgradable) == 0:
		return fmt.Errorf("%s defines no upgrade: add the key upgrade to a role of the subject file; in Go, "+
			"give its nodes the variant %q (docker.Container.Variants)", c.name(), harness.Upgraded)
	case builtin(s.Kind) != harness.ActionKind:
		return nil
	case len(c.ActionNames()) == 0:
		return c.errNoActions()
	case s.Variant == "" && len(c.Routine()) == 0:
		return fmt.Errorf("no action of %s applies to a running cluster of this size: name one of %s",
			c.name(), strings.Join(c.ActionNames(), ", "))
	case s.Variant == "" || s.draw().Target() != "":
		return nil
	}
	target, err := c.targetOf(c.action(s.Variant))
	if err != nil {
		return err
	}
	return c.checkTarget(target)
}

func (c Cluster) checkTarget(s Spec) error {
	if err := c.CheckNames(s); err != nil {
		return err
	}
	d := s.draw()
	role, hasRole := roleTarget.In(d)
	state, _ := stateTarget.In(d)
	zone, hasZone := zoneTarget.In(d)
	named := c.named(d, c.Zones)
	switch {
	case s.NeedsLeader() && c.System != nil && !c.led():
		return harness.CheckLed(c.System)
	case hasRole && len(c.role(role)) == 0:
		return fmt.Errorf("no node of a cluster of %d has the role %s", c.Nodes, role)
	case state == harness.Follower && c.Nodes == 1:
		return errors.New("a cluster of one node has no follower")
	case hasZone && len(named) == 0:
		return fmt.Errorf("the zone %s has no such node in a cluster of %d", zone, c.Nodes)
	case named != nil && slices.Max(named) >= c.Nodes+c.Added:
		return fmt.Errorf("there is no node n%d: the last one is n%d", slices.Max(named), c.Nodes+c.Added-1)
	case named != nil && s.StrikesClients() && len(harness.Serving(c.Roles, named)) == 0:
		return errors.New("its target serves no clients")
	}
	return nil
}

// Validate returns an error if the system declares a state or an action that no fault list could use.
func (c Cluster) Validate() error {
	for _, state := range c.States() {
		if err := textfmt.CheckName("a state of "+c.name(), state); err != nil {
			return err
		}
	}
	names := c.ActionNames()
	for i, name := range names {
		switch err := textfmt.CheckName("an action of "+c.name(), name); {
		case err != nil:
			return err
		case slices.Contains(names[:i], name):
			return fmt.Errorf("%s has two actions named %s", c.name(), name)
		case !actionKind.isName(name):
			return fmt.Errorf("%s has an action named %s, which is a target in fault lists: rename it", c.name(), name)
		}
		if _, err := c.targetOf(c.action(name)); err != nil {
			return err
		}
	}
	return nil
}

// Help returns help text that lists the zones, roles, states and actions. It is empty if there are none.
func (c Cluster) Help() string {
	var b strings.Builder
	if c.Zones != nil {
		fmt.Fprintf(&b, "  zones:   %s\n", strings.Join(c.Zones.Names(), ", "))
	}
	var roles []string
	for _, r := range c.Roles {
		roles = append(roles, fmt.Sprintf("%s (%s)", r.Name, nodeList(r.Nodes)))
	}
	if roles != nil {
		fmt.Fprintf(&b, "  roles:   %s\n", strings.Join(roles, ", "))
	}
	states := c.States()
	if c.led() && !slices.Contains(states, leader) {
		states = append([]string{leader}, states...)
	}
	if len(states) > 0 {
		fmt.Fprintf(&b, "  states:  %s\n", strings.Join(states, ", "))
	}
	for _, a := range harness.ActionsOf(c.System) {
		about := a.Doc
		switch {
		case a.AfterOutage:
			about += " (follows every total outage)"
		case a.Target != "":
			about += " (default target: " + a.Target + ")"
		}
		fmt.Fprintf(&b, "  action:%s  %s\n", a.Name, textfmt.Printable(strings.TrimSpace(about)))
	}
	return b.String()
}
