package catalogue

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

//go:embed order.yaml scenarios/*.yaml
var files embed.FS

// realTime stands for all worlds without a simulator.
const realTime = "real-time"

// builtins has the scenarios of one world.
type builtins struct{ first, later []*Entry }

// FirstRound returns the scenarios of a default Go test, the most productive first. The caller must not change them.
func FirstRound(world string) []*Entry { return inWorld()[world].first }

// Later is like [FirstRound] for all other scenarios.
func Later(world string) []*Entry { return inWorld()[world].later }

var inWorld = sync.OnceValue(func() map[string]builtins {
	var order struct{ First, Later []string }
	read("order.yaml", &order)
	defined := definitions()

	all := map[string]builtins{}
	for _, w := range experiment.AllWorlds() {
		key := w.Name
		if !w.Simulated {
			key = realTime
		}
		all[w.Name] = builtins{entries(defined, order.First, key), entries(defined, order.Later, key)}
	}
	return all
})

// A definition is a built-in scenario for all worlds.
type definition struct {
	Name   string
	Worlds []string
	In     map[string]mapping
	Keys   map[string]yaml.Node `yaml:",inline"`
}

func definitions() (all []definition) {
	topics, _ := fs.Glob(files, "scenarios/*.yaml") // The pattern is valid.
	for _, topic := range topics {
		var some []definition
		read(topic, &some)
		all = append(all, some...)
	}
	return all
}

func read(file string, into any) {
	text, _ := files.ReadFile(file) // It is embedded.
	if err := yaml.Unmarshal(text, into); err != nil {
		panic(fmt.Sprintf("%s: %v", file, err))
	}
}

// entries returns those of some scenarios that run in a world.
func entries(defined []definition, names []string, world string) (all []*Entry) {
	for _, name := range names {
		d := defined[slices.IndexFunc(defined, func(d definition) bool { return d.Name == name })]
		if d.Worlds == nil || slices.Contains(d.Worlds, world) {
			all = append(all, d.entry(world))
		}
	}
	return all
}

func (d definition) entry(world string) *Entry {
	keys := maps.Clone(d.Keys)
	maps.Copy(keys, d.In[world])

	e := &Entry{Name: d.Name}
	faults, err := e.decode(keys)
	if err == nil {
		err = e.parseTracks(faults, nemesis.Parse)
	}
	if err != nil {
		panic(fmt.Sprintf("the scenario %s: %v", d.Name, err))
	}

	if slices.Contains(e.Claims, "everything") {
		e.Claims = []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
	}
	return e
}
