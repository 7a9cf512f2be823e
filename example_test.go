package assay_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/store/sut"
)

// A subject lists its settings. Each has a System that starts the nodes, and its promises.
func ExampleSubject() {
	store := &assay.Subject{Name: "kv", Settings: []assay.Setting{{
		Name:     "fast",
		System:   sut.New(sut.Profiles()[0]),
		Survives: assay.Minority,
		Promises: []assay.Promise{{Claim: checkers.NoLostWrites, Except: "clock", Because: "timestamps order the writes"}},
	}}}
	fmt.Println(store.Validate(), store.For("register"))
	// Output: <nil> fast
}

func ExampleTest() {
	// The body of a test function:
	_ = func(t *testing.T) {
		assay.Test(t, sut.Subject(), "register", assay.In("abd"), assay.Nemesis("partition,kill"))
	}
}

func ExampleScript() {
	_ = func(t *testing.T) {
		assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
			require.NoError(t, c.Node(0).Put("k", "durable"))
			c.CutPower(0, 1, 2) // assay restarts the nodes, and reads the key back
		}, assay.In("abd"))
	}
}

func ExampleHunt() {
	// This test passes only if the hunt finds the known weakness of last-writer-wins.
	_ = func(t *testing.T) {
		assay.Hunt(t, sut.Subject(), "register", assay.In("majority-lww"), assay.Breaks(checkers.NoLostWrites))
	}
}

func ExampleMain_chaos() {
	os.Args = strings.Fields("kvtest run --setting abd --nemesis partition,kill --seed 1")
	assay.Main(sut.Subject())
}

func ExampleMain_nightly() {
	os.Args = strings.Fields("kvtest nightly --world sim --setting abd --for 10s")
	assay.Main(sut.Subject())
}

func ExampleMain_quorums() {
	os.Args = strings.Fields("kvtest matrix --quick --quorums 3/1/1,3/2/2 --claims no-stale-read --nemesis partition")
	assay.Main(sut.Subject())
}
