package exchange

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// faultsAfter imports the lines of a nemesis, each a function and the rest of the event, at the times 1, 2 and so on.
// A line that begins with "+" is preceded by an invocation. It returns the kind, the start and the end of each fault.
func faultsAfter(t *testing.T, lines ...string) string {
	var events []string
	for _, line := range lines {
		line, paired := strings.CutPrefix(line, "+")
		f, rest, _ := strings.Cut(line, " ")
		if paired {
			events = append(events, ":f :"+f+" :value nil")
		}
		events = append(events, ":f :"+f+" :value "+rest)
	}

	file := `{:process 0 :type :invoke :f :read :node "n1" :time 0}`
	for i, e := range events {
		file += fmt.Sprintf("\n{:process :nemesis :type :info %s :time %d}", e, i+1)
	}

	var all []string
	for _, f := range importText(t, file).Faults {
		end := ""
		if f.End != history.Never {
			end = fmt.Sprint(f.End)
		}
		all = append(all, fmt.Sprintf("%s %d-%s", f.Kind, f.Start, end))
	}
	return strings.Join(all, ", ")
}

func TestHealingOfUnknownOutcomeEndsNoFault(t *testing.T) {
	for _, report := range []string{
		`nil :error "indeterminate: closed"`,
		`nil :exception {:via []}`,
		`:timeout`,
		`:timed-out`,
		`"crashed: java.io.IOException"`,
		`{"n1" :started, "n2" :timeout}`,
		`{"n1" [:error "exit 1"]}`,
	} {
		const kill = `+kill {"n1" :killed, "n2" :killed}`
		require.Equal(t, "kill 1-", faultsAfter(t, kill, "+start "+report), report)
		require.Equal(t, "kill 1-", faultsAfter(t, kill, "start "+report), report)
		require.Equal(t, "kill 1-6", faultsAfter(t, kill, "+start "+report, "+start :done"), report)
	}
	require.Equal(t, "partition 1-", faultsAfter(t, "+start-partition :timeout"), "it may have taken effect")
	require.Equal(t, "partition 1-", faultsAfter(t, "+start-partition :cut", "stop-partition nil"), "it never returned")
}

func TestActionsHealFaultsOfOtherNames(t *testing.T) {
	for _, c := range []struct {
		lines []string
		want  string
	}{
		{[]string{"partition-ring nil", "stop-partition nil"}, "partition 1-2"},
		{[]string{"partition-ring nil", "isolate-leader nil", "heal-network nil"}, "partition 1-3, partition 2-3"},
		{[]string{"start-partition-ring nil", "heal nil"}, "partition-ring 1-2"},
		{[]string{"partition-one nil", "stop nil"}, "partition 1-2"},
		{[]string{"partition-one nil", "recover nil"}, "partition 1-2"},
		{[]string{"partition-one nil", "reset-network nil"}, "partition 1-2"},
		{[]string{`start-bridge [:isolated {}]`, "stop-partition nil"}, "bridge 1-2"},
		{[]string{"start-partition-ring nil", "stop-partition-half :network-healed"}, "partition-ring 1-2"},
		{[]string{"kill-primary nil", "start nil"}, "kill 1-2"},
		{[]string{"kill-primary nil", "restart-node nil"}, "kill 1-2"},
		{[]string{"pause-kv nil", "resume nil"}, "pause 1-2"},
		{[]string{"kill nil", "partition nil", "heal-all nil"}, "kill 1-3, partition 2-3"},
		{[]string{"stop-node nil", "start-node nil"}, "kill 1-2"},
		{[]string{"kill-master nil", "stop-master nil", "start-master nil"}, "kill 1-3"},
		{[]string{`+stop {"n1" :stopped}`, `+start {"n1" :started}`}, "kill 1-4"},
		{[]string{"+stop :network-healed", "+start [:isolated {}]", "+stop :network-healed"}, "nemesis 3-6"},
		{[]string{`+restart {"n1" :restarted}`}, "kill 1-2"},
		{[]string{`+bitflip {"n1" {:file "wal"}}`}, "corrupt 1-2"},

		// These actions leave a fault in place.
		{[]string{"start-partition-ring nil", "stop-partition-half nil"}, "partition-ring 1-"},
		{[]string{"kill nil", "heal nil"}, "kill 1-"},
		{[]string{"kill nil", "stop-partition nil"}, "kill 1-"},
		{[]string{"partition nil", "reset-clock nil", "resume nil", "heal-disk nil"}, "partition 1-"},
		{[]string{"kill-pd nil", "start-kv nil"}, "kill 1-, kv 2-"},
		{[]string{`kill ["n1"]`, `start ["n2"]`}, "kill 1-"},
		{[]string{`remove-node "n1"`, "add-latency nil"}, "remove 1-"},
	} {
		require.Equal(t, c.want, faultsAfter(t, c.lines...), "%q", c.lines)
	}
}
