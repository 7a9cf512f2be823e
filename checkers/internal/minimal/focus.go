package minimal

import (
	"bytes"
	_ "embed" // the script
	"encoding/json"
	"fmt"
	"io"
)

//go:embed focus.js
var focusScript string

// writeFocused writes Porcupine's page with a script that opens it at the violation, whose operations are the first
// annotations. The script also labels each lane with its process, because Porcupine numbers lanes from 0.
func writeFocused(w io.Writer, page []byte, lanes map[int32]int, operations int) error {
	processes := make([]int32, len(lanes))
	for process, lane := range lanes {
		processes[lane] = process
	}
	list, err := json.Marshal(processes)
	if err != nil {
		return err
	}
	body, rest, _ := bytes.Cut(page, []byte("</body>"))
	_, err = fmt.Fprintf(w, "%s<script>\n%sfocusOn(%s, %d);\n</script></body>%s",
		body, focusScript, list, operations, rest)
	return err
}
