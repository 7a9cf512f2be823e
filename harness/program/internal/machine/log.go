package machine

import (
	"bytes"
	"regexp"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/nodelog"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// stamps are the times at the beginning of lines.
var stamps = regexp.MustCompile(`(?m)^\d+\.\d{9} `)

// ending returns what tells most of a program's end, behind the first n bytes and as it was
// printed: the last lines, or those around its [harness.LastWords], which many stacks may follow.
func ending(l *nodelog.Log, n int) []byte {
	b := stamps.ReplaceAll(l.Since(n), nil)
	if at, _ := harness.LastWords(string(b)); at >= 0 {
		b = b[:min(len(b), at+nodelog.CrashLimit*3/4)]
	}
	if len(b) > nodelog.CrashLimit {
		b = b[len(b)-nodelog.CrashLimit:]
		b = b[bytes.IndexByte(b[:nodelog.CrashLimit/4], '\n')+1:]
	}
	return bytes.Clone(b)
}

// fatalMessage returns the fatal error that a program reported behind the first n bytes, or "".
func fatalMessage(l *nodelog.Log, n int) string {
	return logquote.Fatal(string(logline.Strip(l.Since(n))))
}
