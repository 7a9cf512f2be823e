package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const historiesTopic = `The command check detects these formats, also compressed with gzip or zstd:
  assay      history.assay or JSON
  EDN        from Jepsen, Elle, Maelstrom or Knossos
  text       Jepsen's text histories and logs
  CSV, TSV   with a header
  Porcupine  operations or events as JSON

FILE may also be a run directory, a directory of Jepsen's store, or a report of
etcd's robustness tests. Claims about the final state of replicas need a run
directory, but converges and no-lost-write also accept reads and polls that are
marked :final? true, and no-lost-write accepts the drain of a queue.

An unknown field that may be a time, a key or a process is an error. Assign it
a role with --field NAME=ROLE, or skip it with --ignore-field NAME.

Tools record missing information differently, so state your tool's convention:
  --failed-cas observed  a failed compare-and-set saw a different value (etcd)
  --failed-cas dropped   it carries no information (Knossos)
  --failed-cas spurious  it may fail even if it saw the expected value
  --nil-read absent      a read of nil found no value
  --nil-read any         the value read was not recorded (Knossos)

For a broken history, -v and --json print a minimal violation, from which no
operation can be removed. --out saves it as a history, with a page. Checking
that history with the same flags gives the same verdict.

For a history that holds, --witness prints an order that explains it, verified
against the model. If none is found, the exit status is that of unknown.`

const modelsTopic = `
Transactions (txn) are checked for strict-serializable, and the strongest level
that they do not refute is reported. The operations of Kafka clients are checked
for consistent-log, g-counter and pn-counter for eventually-counted, watch for the
claims about watches and revisions, and other models for linearizable. The
watches in an etcd report are checked too.

Transactions, logs, unique identifiers, watches and etcd reports need no
--model. It also accepts the names list-append, rw-register, txn-list-append,
txn-rw-register, lin-kv, kafka, broadcast, g-set, set-full and total-queue.`

// checkTopics returns the help topics of the command check.
func checkTopics() []*cobra.Command {
	models := textfmt.Wrap(80, "  ", "  ", strings.Join(checkers.Models(), ", "))
	return []*cobra.Command{
		{Use: "histories", Short: "the formats that check reads", Long: historiesTopic},
		{Use: "models", Short: "the data models for --model", Long: "Models for --model:\n\n" + models + modelsTopic},
	}
}
