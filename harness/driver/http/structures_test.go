package http

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

var structures = driver.Requests{
	Set: driver.Set{
		Add: "PUT /set/{key}/{value}", Remove: "DELETE /set/{key}/{value}", Read: "/set/{key}", Local: "/own/{key}",
	},
	Counter: driver.Counter{Add: `POST /counter/{keyint} {"by": {value}}`, Read: "/counter/{keyint}"},
}

func TestSetsAndCountersUseTheirOwnRequests(t *testing.T) {
	d := Driver{Requests: structures}
	info, err := d.Describe()
	require.NoError(t, err)
	require.Equal(t, []string{"set", "counter"}, info.Native)
	require.Equal(t, []string{"register", "set", "counter"}, info.Declared)
	require.Equal(t, []string{"register", "counter"}, info.Uninspected)

	cluster, requests := serve(t, 200, "4")
	c := open(t, d, cluster)
	sets := harness.WithDataType(t.Context(), harness.TypeSet)
	counters := harness.WithDataType(t.Context(), harness.TypeCounter)

	require.NoError(t, c.Invoke(sets, "s1", &history.Op{F: history.Add, Arg: 4}))
	require.NoError(t, c.Invoke(sets, "s1", &history.Op{F: history.Remove, Arg: 5}))
	list, err := c.(harness.Lister).InvokeAll(sets, "s1", &history.Op{F: history.ReadAll})
	require.NoError(t, err)
	require.Equal(t, history.List{4}, list)

	held, err := d.Inspect(sets, cluster, 1, []string{"s1"})
	require.NoError(t, err)
	require.Equal(t, []harness.Replica{{Present: true, Values: list}}, held)

	require.NoError(t, c.Invoke(counters, "n1", &history.Op{F: history.Add, Arg: -2}))
	require.Equal(t, []string{
		"PUT /set/s1/4", "DELETE /set/s1/5", "GET /set/s1", "GET /own/s1", `POST /counter/210000001 {"by": -2}`,
	}, strings.Split(requests(), "\n"))
}

func TestASessionTokenOutlivesItsClient(t *testing.T) {
	tokens := make(chan string, 3)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tokens <- r.Header.Get("Session")
		w.Header().Set("Session", "after "+r.Method)
		io.WriteString(w, "1")
	}))
	defer s.Close()
	cluster := driver.Cluster{{}, {Addr: s.Listener.Addr().String(), Serves: true}}
	d := Driver{Requests: driver.Requests{SessionHeader: "Session"}}

	session := harness.WithSession(t.Context(), new(harness.Session))
	require.NoError(t, open(t, d, cluster).Invoke(session, "r1", &history.Op{F: history.Write, Arg: 1}))
	require.NoError(t, open(t, d, cluster).Invoke(session, "r1", &history.Op{F: history.Read}))
	require.NoError(t, open(t, d, cluster).Invoke(t.Context(), "r1", &history.Op{F: history.Read}))
	require.Equal(t, []string{"", "after PUT", ""}, []string{<-tokens, <-tokens, <-tokens})
}

func TestAFailedReadinessCheckShowsTheLinesThatDescribeItsReply(t *testing.T) {
	for _, c := range []struct {
		status         int
		reply, advised string
	}{
		{400, "a key must be an integer", "read: GET /kv/{keyint}"},
		{500, `{"error": "no such key"}`, `absent: "no such key"`},
		{503, "not the leader", `not-leader: "not the leader"`},
	} {
		cluster, _ := serve(t, c.status, c.reply)
		var entry replylog.Entry
		require.Error(t, Driver{}.Ready(replylog.With(t.Context(), &entry), cluster, 1))

		text := entry.Explain()
		require.Contains(t, text, "GET /kv/ready")
		require.Contains(t, text, c.advised)
		require.Equal(t, c.status == 503, strings.Contains(text, "follower"), text)
	}
}
