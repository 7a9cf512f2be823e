package stray

import (
	"path"
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// headSize is how many bytes of a file are examined.
const headSize = 4096

// words matches any of some alternatives, unless it is part of a longer word.
func words(alternatives string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)(^|[^a-z])(` + alternatives + `)($|[^a-z])`)
}

var (
	temporaryDirs = []string{"/tmp", "/var/tmp", "/run", "/var/run", "/var/lock", "/var/cache"}
	disposable    = regexp.MustCompile(`(?i)[./](pid|lock|lck|tmp|temp|pyc|so)$|/core(\.\d+)?$|/\.cache/`)

	journalName = words(`wal|journal|aof|redo|(x|bin|op|tx|txn|commit|data|trans)log`)
	storageName = words(`data|db|rdb|sst|sqlite|raft|snap|snapshots?`)
	logName     = words(`logs?|syslog|logfile|(std)?(out|err)|trace`)

	diagnosticName = words(`access|requests?|errors?|debug|slow|gc|std(out|err)`)
	diagnosticText = regexp.MustCompile(`(?i:\b(debug|info|notice|warn|warning|error)\b)|\bLOG: |(?m:^[IWE]\d{4} )|` +
		`(?i:\b(starting|started|listening|serving)\b)| HTTP/\d`)
)

// holdsData reports whether a file that was written under load may hold persistent data. atStart
// is true if it was last written while the node's process was starting.
func holdsData(name string, head []byte, atStart bool) bool {
	text := !slices.ContainsFunc(head, isBinary)
	switch {
	case disposable.MatchString(name), text && isPlainLog(name, head):
		return false
	case journalName.MatchString(name):
		return true
	case logName.MatchString(name) && path.Ext(name) == ".gz": // a rotated log
		return false
	case text && atStart && !logName.MatchString(name): // generated configuration
		return false
	case rootfs.Within(name, temporaryDirs...): // some servers keep their data here by default
		return storageName.MatchString(name) || logName.MatchString(name)
	}
	return true
}

func isBinary(b byte) bool { return b < ' ' && b != '\n' && b != '\r' && b != '\t' && b != '\x1b' }

// isPlainLog distinguishes diagnostic output from a write-ahead log in a text format. Timestamps
// and the directory are no evidence, because a journal may have the same.
func isPlainLog(name string, head []byte) bool {
	return logName.MatchString(name) && !journalName.MatchString(path.Base(name)) &&
		(diagnosticName.MatchString(path.Base(name)) || diagnosticText.Match(head))
}
