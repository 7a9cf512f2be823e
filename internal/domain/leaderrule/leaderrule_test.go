package leaderrule

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver"
)

var nodes = driver.Cluster{{Name: "db0"}, {Name: "db1"}}

func TestRead(t *testing.T) {
	for _, tc := range []struct {
		options      Options
		output, want string
	}{
		{Options{}, "db0:80", "node 0"},
		{Options{}, "db7", `"db7" is not a node`},
		{Options{Field: "leads"}, `{"leads": true}`, "node 1"},
		{Options{Field: "leads"}, `{"leads": false}`, "does not lead"},
		{Options{Field: "raft.isLeader"}, `{"raft": {"isLeader": 0}}`, "does not lead"},
		{Options{Field: "server_is_leader"}, `{"server_is_leader": 0}`, "does not lead"},
		{Options{Field: "redis_master"}, `{"redis_master": 0}`, "node 0"},
		{Options{Field: "leader"}, `{"leader": 0}`, "node 0"},
		{Options{Field: "leader", Expect: "1"}, `{"leader": 0}`, "does not match"},
		{Options{Field: "leads"}, `{}`, `no leads in "{}"`},
		{Options{Field: "state", Expect: "^Leader"}, `{"state": "Leader"}`, "node 1"},
		{Options{Expect: `"role": "primary"`}, `{"role": "primary"}`, "node 1"},
		{Options{Expect: "Mode: leader"}, "Mode: follower", `"Mode: follower" does not match`},
		{Options{Expect: `at (?P<leader>\S+)`}, "primary at db0", "node 0"},
		{Options{Expect: `(?P<id>\w+)\t(?P<leader>\w*)`}, "a\tb", `own ID "a", leader "b"`},
		{Options{Field: "l", ID: "h.id"}, `{"h": {"id": 9007199254740993}}`, `own ID "9007199254740993", leader ""`},
		{Options{Field: "l", ID: "id"}, `{"l": 1}`, "no id in"},
		{Options{ID: "id"}, "", "needs leader.field"},
		{Options{Field: "l", ID: "id", IDs: []string{"a"}}, "", "no effect"},
		{Options{Expect: "(?P<id>.)"}, "", "needs a group"},
		{Options{Expect: "("}, "", "leader.expect"},
	} {
		leader := -1
		rule, err := New(tc.options)
		if err == nil {
			leader, err = rule.Read(tc.output, nodes, 1)
		}
		assert.Contains(t, fmt.Sprint("node ", leader, err), tc.want, tc)
	}
}

func TestBooleanFieldNamesTheAskedNode(t *testing.T) {
	rule, err := New(Options{Field: "is_leader"})
	require.NoError(t, err)
	leader, err := rule.Read(`{"is_leader": 1}`, nodes, 0)
	require.NoError(t, err)
	assert.Equal(t, 0, leader)
}

func FuzzRead(f *testing.F) {
	f.Add(`{"a": [1], "b": 2}`, "a.0", "", "")
	f.Add("a b", "", "", "(?P<id>.) (?P<leader>.)?")
	f.Fuzz(func(t *testing.T, output, field, id, expect string) {
		if rule, err := New(Options{Field: field, ID: id, Expect: expect}); err == nil {
			leader, err := rule.Read(output, nodes, 1)
			require.True(t, leader == -1 || err == nil && leader >= 0 && leader < len(nodes))
		}
	})
}
