package nemesis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func names(kinds []Kind) []string {
	var all []string
	for _, k := range kinds {
		all = append(all, k.Name)
	}
	return all
}

func TestBuiltInKindsAreValid(t *testing.T) {
	for i, k := range builtInKinds {
		require.NoError(t, k.usable())
		require.NotContains(t, names(builtInKinds[:i]), k.Name)
		require.NotEmpty(t, k.Doc, k.Name)
		for _, part := range k.parts {
			require.NoError(t, part.usable())
		}
	}
	for _, s := range everyEntry() {
		require.NotZero(t, s.Traits(), s)
	}
}

func TestMovingCopiesTheFault(t *testing.T) {
	var movable []string
	for _, s := range slices.DeleteFunc(everyEntry(), ofSubject) {
		episodes, err := Schedule(1, []Spec{s}, 5, 10*time.Second)
		require.NoError(t, err)
		f := episodes[0].Fault
		require.Zero(t, definitionOf(struct{ harness.Fault }{f}), "a wrapper is not the built-in fault")
		if move := definitionOf(f).move; move != nil {
			require.Equal(t, []int{9}, move(f, []int{9}).Nodes(), s)
			require.NotContains(t, f.Nodes(), 9, s)
			movable = append(movable, s.String())
		}
	}
	require.Subset(t, movable, []string{"kill", "power", "pause", "clock", "resource", "disk:full", "disk:hang"})
}

// Kinds of other modules come after those of this package, in an order that does not
// depend on who was imported first, and change nothing of what "all" means.
func TestRegister(t *testing.T) {
	before := slices.Clone(registered)
	t.Cleanup(func() { registered = before })
	builtIn := names(builtInKinds)
	require.Equal(t, builtIn, names(Kinds()))
	all, err := Parse("all")
	require.NoError(t, err)

	usable := Kind{Name: "flood", Doc: "send too much", Draw: func(Draw) harness.Fault { return nil }, New: func() harness.Fault { return &Kill{} }}
	other := usable
	other.Name, other.Variants = "drought", []string{"long"}
	Register(usable)
	Register(other)
	require.Equal(t, append(slices.Clone(builtIn), "drought", "flood"), names(Kinds()))
	again, err := Parse("all")
	require.NoError(t, err)
	require.Equal(t, all, again)
	specs, err := Parse("drought:long,flood")
	require.NoError(t, err)
	require.Equal(t, []Spec{{Kind: "drought", Variant: "long"}, {Kind: "flood"}}, specs)
	require.Regexp(t, `  drought\*   send too much\n +variants: long\n`, Help())
	require.Equal(t, 1, strings.Count(Help(), "minority|majority"), "the targets are spelled out once")

	for want, change := range map[string]func(k *Kind){
		`two fault kinds are named "flood"`:          func(k *Kind) {},
		`the name "all" is reserved`:                 func(k *Kind) { k.Name = "all" },
		`"" is not a valid name for a fault kind`:    func(k *Kind) { k.Name = "" },
		`"a,b" is not a valid name for a fault kind`: func(k *Kind) { k.Variants = []string{"a,b"} },
		`fault kind "comet" needs both Draw`:         func(k *Kind) { k.Name, k.Draw = "comet", nil },
		`fault kind "hail" has traits for`:           func(k *Kind) { k.Name, k.VariantTraits = "hail", map[string]harness.Traits{"big": harness.Kills} },
	} {
		k := usable
		change(&k)
		func() {
			defer func() { require.Contains(t, recover(), "nemesis.Register: "+want) }()
			Register(k)
		}()
	}
}

// forgetful is a fault of which only some of the fields are stored.
type forgetful struct {
	*Kill
	Name string
	node int
}

func (f *forgetful) Validate() error { return nil }
func (f *forgetful) Kind() string    { return f.Name }
func (f *forgetful) Nodes() []int    { return []int{f.node} }
func (f *forgetful) String() string  { return "it" }
func (f *forgetful) Variant() string { return "" }

// A fault that would be another one in a replay is refused when it is drawn.
func TestFaultsHaveToBeStored(t *testing.T) {
	before := slices.Clone(registered)
	t.Cleanup(func() { registered = before })
	draw := func(name string, node int) error {
		registered = slices.Clone(before)
		Register(Kind{Name: "amnesia", New: func() harness.Fault { return &forgetful{} }, Draw: func(Draw) harness.Fault { return &forgetful{Name: name, node: node} }})
		_, err := Schedule(1, []Spec{{Kind: "amnesia"}}, 3, time.Second)
		return err
	}
	require.NoError(t, draw("amnesia", 0))
	require.ErrorContains(t, draw("amnesia", 1), "changes when it is read back")
	require.ErrorContains(t, draw("kill", 0), `creates a fault whose Kind method returns "kill"`)
}
