package agent

import (
	"errors"
	"fmt"
	"os"
)

// OpReset makes an agent undo its work, remove what the nodes have left, and replace its process with a new one. That
// process responds with ID 0, and is idle until it reads one byte. It then begins its role with a greeting. An agent
// that cannot clean up exits instead. The nodes must be gone.
const OpReset = "reset"

// envIdle is set in the process that follows a reset.
const envIdle = "ASSAY_AGENT_IDLE"

// errReset is the result of [serve] after [OpReset]. The role has not been closed.
var errReset = errors.New("a reset was requested")

// awaitRun confirms a reset, and returns when the agent is needed again.
func awaitRun() {
	if os.Getenv(envIdle) == "" {
		return
	}

	fmt.Println(`{"id":0}`)
	_, _ = os.Stdin.Read(make([]byte, 1)) // The role handles the end of the input, so that holders exit in turn.
}
