package zonelist

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

var roles = []harness.Role{{Name: "db", Nodes: []int{0, 1}}, {Name: "witness", Nodes: []int{2}}}

func place(text string, nodes int) (harness.Zones, error) {
	l, err := Parse(text)
	if err != nil {
		return nil, err
	}
	return l.Place(nodes, roles)
}

func TestPlacement(t *testing.T) {
	for _, c := range []struct {
		list  string
		nodes int
		want  string
	}{
		{"none", 3, ""},
		{"a,b,rtt=2ms", 1, "a[0]b[]"},
		{"a,b,rtt=2ms", 5, "a[0 2 4]b[1 3]"},
		{"a,b=n1:n4,rtt=2ms", 3, "a[0 2]b[1]"},
		{"a,b=n1:n4,rtt=2ms", 5, "a[0 2 3]b[1 4]"},
		{"db,witness,rtt=2ms", 3, "db[0 1]witness[2]"},
		{"a=db,b=witness:n0,rtt=2ms", 3, "a[1]b[0 2]"},
		{"clients=b,a:b=2ms,a,b=none", 3, "a[0 1 2]b[]"},
	} {
		zones, err := place(c.list, c.nodes)
		require.NoError(t, err, c.list)
		got := ""
		for _, z := range zones {
			got += fmt.Sprint(z.Name, z.Nodes)
		}
		require.Equal(t, c.want, got, c.list)
	}
}

func TestDelaysAreHalfOfEachRoundTrip(t *testing.T) {
	zones, err := place("a,b,c=none,rtt=10ms,c:a=80ms,clients=c", 2)
	require.NoError(t, err)
	const near, far = 5 * time.Millisecond, 40 * time.Millisecond
	require.Equal(t, map[harness.Link]time.Duration{
		{From: 0, To: 1}: near, {From: 1, To: 0}: near,
		{From: 0, To: harness.Clients}: far, {From: harness.Clients, To: 0}: far,
		{From: 1, To: harness.Clients}: near, {From: harness.Clients, To: 1}: near,
	}, zones.Delays())
}

var invalid = map[string]string{
	"a,rtt=2ms":             "at least two zones",
	"a,b,c,a:b=2ms":         "a and c have no round-trip time",
	"a,b,40ms":              "rtt=40ms",
	"a,b,a-b=40ms":          "east:west=40ms",
	"a,b,rtt=40":            "1ms to 1s",
	"a,b,rtt=-2ms":          "1ms to 1s",
	"a,a,rtt=2ms":           "listed twice",
	"a,b,a:b=2ms,b:a=3ms":   "listed twice",
	"a,b,a:a=2ms":           "two different zones",
	"a,b,rtt=2ms,clients=c": `unknown zone "c"`,
	"a=n0,n1,b,rtt=2ms":     "east=n0:n1",
	"a=n0+n1,b,rtt=2ms":     "east=n0:n1",
	"a=n0,b=n0,rtt=2ms":     "n0 is placed twice",
	"a=n0,b=n1,rtt=2ms":     "n2 is in no zone",
	"a=cache,b,rtt=2ms":     "neither a node nor a role",
	"a,b=n7,rtt=2ms":        "nothing would be delayed",
}

func TestErrorsNameTheCause(t *testing.T) {
	for list, want := range invalid {
		_, err := place(list, 3)
		require.ErrorContains(t, err, want, list)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("a=n0:witness,b,c=none,rtt=10ms,c:a=80ms,clients=c")
	for list := range invalid {
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, text string) {
		zones, err := place(text, 4)
		if err != nil || zones == nil {
			return
		}
		var placed []int
		for _, z := range zones {
			placed = append(placed, z.Nodes...)
		}
		require.ElementsMatch(t, []int{0, 1, 2, 3}, placed)
		for _, delay := range zones.Delays() {
			require.Positive(t, delay)
		}
	})
}
