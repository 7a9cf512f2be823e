package foreign

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Notation is the syntax of a file. Its values are the names of the corresponding formats.
type Notation string

// The notations that are known here.
const (
	JSON Notation = "jsonl" // objects, one after another or in an array
	EDN  Notation = "edn"   // maps, as Jepsen and Knossos have them
	Log  Notation = "log"   // Jepsen's text histories and logs
	CSV  Notation = "csv"   // a table with a header; the header shows the separator
	TSV  Notation = "tsv"   // the same
)

var (
	// ednHistory is how EDN begins: a map, or a list of maps, which may be tagged
	// or have comments in front.
	ednHistory = regexp.MustCompile(`^(?:[\[(][\s,]*(?:[{\[(;\])#]|$)|[{#]|$)`)
	// noMap matches a log line's prefix in braces, which is not an EDN map.
	noMap      = regexp.MustCompile(`^[\[(]?\{[\s,]*\w`)
	jsonObject = regexp.MustCompile(`^(?:\[\s*)?\{\s*["}]`)
)

// packed are the compressed files that are not read directly, and the commands that unpack them.
var packed = []struct{ begins, unpack string }{{"PK\x03\x04", "unzip -p"}, {"\xfd7zXZ", "xz -dc"}, {"BZh", "bunzip2 -c"}}

// HeadSize is how many bytes from the beginning of a file [Detect] needs.
const HeadSize = 64 << 10

// Detect returns the notation of a file from its first bytes. The returned line locates an error.
func Detect(head []byte, fields *Fields) (f Notation, line int, err error) {
	switch {
	case len(head) == 0:
		return "", 1, errors.New("the file is empty")
	case bytes.HasPrefix(head, []byte("JEPSEN")):
		return "", 1, errors.New("this is Jepsen's test.jepsen, which only Jepsen can read: use history.edn in the same directory")
	}
	for _, p := range packed {
		if bytes.HasPrefix(head, []byte(p.begins)) {
			return "", 1, fmt.Errorf("the file is compressed: decompress it, or use a pipe: %s FILE | assay check … -", p.unpack)
		}
	}
	text := bytes.TrimPrefix(head, []byte(bom))
	if h, ok := findHeader(text, fields); ok && h.separator == '\t' {
		return TSV, h.line, nil
	} else if ok {
		return CSV, h.line, nil
	}
	garbledAt, garbled := checkText(text, 1)
	text, line = beginning(text)
	switch {
	case garbled != nil && (binary(text) || !jsonObject.Match(text)) &&
		!(ednHistory.Match(text) && !noMap.Match(text) && !jsonObject.Match(text)) &&
		logEventAt(text) < 0:
		// Recognized formats tolerate invalid bytes, because those may be in an error text.
		return "", garbledAt, fmt.Errorf("unrecognized history format: %w", garbled)
	case len(text) == 0:
		return "", line, errors.New("no operation at the beginning of the file")
	case jsonObject.Match(text):
		return JSON, line, nil
	case ednHistory.Match(text) && !noMap.Match(text):
		return EDN, line, nil
	case logEventAt(text) >= 0, bytes.Contains(text, []byte("jepsen")):
		return Log, line, nil
	}
	return "", line, errors.New("unrecognized history format: expected assay's own format, JSON, " +
		"Jepsen's EDN or text log, or CSV or TSV with a header such as process,type,f,value")
}

// binary reports whether a text has control characters that JSON can have nowhere.
func binary(text []byte) bool {
	return bytes.ContainsFunc(text, func(r rune) bool { return r < utf8.RuneSelf && badControl(byte(r)) })
}

// beginning skips white space and comments, and returns the line of what follows.
func beginning(text []byte) (rest []byte, line int) {
	line = 1
	for len(text) > 0 {
		switch c := text[0]; {
		case c == '\n':
			line++
			text = text[1:]
		case isSpace(c):
			text = text[1:]
		case c == ';':
			end := bytes.IndexByte(text, '\n')
			if end < 0 {
				return nil, line
			}
			text = text[end:]
		default:
			return text, line
		}
	}
	return nil, line
}

// inStore are the files of Jepsen that hold a history, the best first.
var inStore = []string{"history.edn", "history.txt", "jepsen.log"}

// InStore finds the history in a directory of Jepsen's store, as Jepsen and
// Maelstrom leave one for each test.
func InStore(dir string) (path string, err error) {
	for _, name := range inStore {
		for _, extension := range []string{"", ".gz", ".zst"} {
			path = filepath.Join(dir, name+extension)
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
				return path, nil
			}
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "latest")); err == nil {
		return "", fmt.Errorf("%s contains several Jepsen tests: specify the directory of one, such as %s",
			dir, filepath.Join(dir, "latest"))
	}
	return "", fmt.Errorf("%s contains no history: expected an assay run, etcd's client-*/operations.json, "+
		"or one of Jepsen's files %s", dir, strings.Join(inStore, ", "))
}
