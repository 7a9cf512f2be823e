package clientcheck

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// ErrClient is wrapped by the error for a mistake in the client. Further runs with that client are pointless.
var ErrClient = replylog.ErrClient

// A part is a part of the client. It maps the name of a driver to the remedy, with "" for any other client.
type part map[string]string

// nativeTypes is the key of the remedy for a set or a counter. It is a format for the keys of the request and the type.
const nativeTypes = "native types"

const nameTheResult = "check %s, or set %s.value to the field that has the result"

var (
	absence = part{
		nativeTypes: nameTheResult + ", or match the reply with the option absent",

		"redis": "check driver.redis.value, or match the reply with driver.redis.absent",
		"http":  "check driver.http.value, status.absent and omits-empty, or match the reply with driver.http.absent",
		"grpc":  "check driver.grpc.value and status.absent",
		"exec":  `driver.exec.command must reply with "value": null`,
		"":      "check how the client reports an absent key",
	}
	reading = part{
		nativeTypes: nameTheResult,

		"redis": "set driver.redis.value to the place of the value, and check write",
		"http":  "set driver.http.value to the field that has the value, and check write and base64",
		"grpc":  "set driver.grpc.value to the field that has the value, and check write, succeeded and base64",
		"exec":  "driver.exec.command must reply with the value as it was written",
		"":      "the client must return the value as it was written",
	}
	writing = part{
		"exec": "check the reply of driver.exec.command",
		"":     "check how the client reads the reply",
	}
	swapping = part{
		"http": "set driver.http.swapped to the field that reports success, and check seen and status.mismatch",
		"grpc": "set driver.grpc.swapped to the field that reports success, and check seen and status.mismatch",
		"exec": `check "swapped" and "value" in the reply of driver.exec.command`,
		"":     "check how the client reports the result of the comparison",
	}
	inspecting = part{
		nativeTypes: nameTheResult,

		"http": "driver.http.local must return the node's own value in the same form as read, " +
			"or local-value must name its field",
		"exec": "driver.exec.command must answer inspect with the node's own values as they were written",
		"":     "Inspect must return the node's own values as they were written",
	}
)

// An exchange is one call of the client.
type exchange struct {
	call   string // as in "read of k1 at node 0"
	result string // what the client returned, unless err is set
	err    error
	raw    replylog.Entry // empty unless the driver records it
}

// longestReply bounds what is shown of a reply.
const longestReply = 400

// mistake returns the error that attributes a problem to a part of the client. Campaigns show only its first line.
func (x *exchange) mistake(p part, problem string) error {
	remedy, ok := p[x.raw.Driver]
	if !ok {
		remedy = p[""]
	}
	if structure, _, native := strings.Cut(x.raw.Option, "."); native && p[nativeTypes] != "" {
		remedy = fmt.Sprintf(p[nativeTypes], x.key(), "driver."+x.raw.Driver+"."+structure)
	}

	err := fmt.Errorf("%w: %s: %s%s", ErrClient, problem, remedy, x.details("\n  %-9s  %s"))
	if !x.described() {
		return err
	}
	return &RequestError{x.key(), err}
}

// doubt returns why the attempt has not tested the client, in one line, or nil if it has.
func (a *attempt) doubt() error {
	if a.readBack || a.onlyCounts() {
		return nil
	}
	return fmt.Errorf("%w: no value was written and read back%s", replylog.ErrInconclusive, a.last.details("; %s: %s"))
}

// details formats the label and the text of each part of the exchange.
func (x *exchange) details(format string) string {
	result := x.result
	if x.err != nil {
		result = x.err.Error()
	}
	var details strings.Builder
	for _, row := range [][2]string{
		{"operation", x.call}, {"request", x.raw.Request},
		{"reply", x.raw.Status + " " + x.raw.Reply}, {"result", result},
	} {
		if text := strings.TrimSpace(row[1]); text != "" {
			fmt.Fprintf(&details, format, row[0], textfmt.Printable(textfmt.Clip(text, longestReply)))
		}
	}
	return details.String()
}
