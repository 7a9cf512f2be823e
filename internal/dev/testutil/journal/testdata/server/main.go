// Journal is a key-value server with a checksummed log, which it compacts. Its first argument plants a bug.
// For further arguments, see replica.go.
package main

import (
	"bufio"
	"fmt"
	"hash/crc32"
	"log"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
)

const (
	logFile    = "/data/log"
	recordSize = 100
)

var (
	bug    = os.Args[1]
	values = map[string]string{}
	file   *os.File
	writes int
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func record(key, value string) string {
	body := fmt.Sprintf("%-*s", recordSize-8, key+" "+value)
	return fmt.Sprintf("%s%08x", body, crc32.ChecksumIEEE([]byte(body)))
}

func open() {
	file = must(os.OpenFile(logFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600))
	if bug == "forgets-directory" {
		return
	}
	dir := must(os.Open("/data"))
	check(dir.Sync())
	check(dir.Close())
}

func replay() {
	open()
	data := string(must(os.ReadFile(logFile)))
	for ; len(data) >= recordSize; data = data[recordSize:] {
		words := strings.Fields(data[:recordSize-8])
		if len(words) != 2 || record(words[0], words[1]) != data[:recordSize] {
			break
		}
		values[words[0]] = words[1]
	}
	switch {
	case data != "" && bug == "rejects-torn-tail":
		log.Fatal("the log is torn")
	case data != "" && bug == "keeps-torn-tail":
	case len(data) > recordSize:
		log.Fatal("the log is corrupt")
	case bug == "recovers-in-place":
		check(file.Truncate(0))
		dump(file)
		check(file.Sync())
	default: // this also replaces the pages of a failed sync
		compact()
	}
}

func dump(to *os.File) {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		must(to.WriteString(record(key, values[key])))
	}
}

func compact() {
	next := must(os.Create(logFile + ".new"))
	if dump(next); bug != "renames-before-sync" {
		check(next.Sync())
	}
	check(next.Close())
	check(os.Rename(logFile+".new", logFile))
	check(file.Close())
	open()
}

func put(key, value string) {
	must(file.WriteString(record(key, value)))
	if err := file.Sync(); bug != "ignores-failed-sync" {
		check(err)
	}
	values[key] = value
	if writes++; writes%60 == 0 {
		compact()
	}
}

// answer serves "KEY" and "KEY VALUE".
func answer(words []string) (string, error) {
	if len(words) == 2 {
		put(words[0], words[1])
	}
	return values[words[0]], nil
}

func main() {
	replay()
	serve := answer
	if len(os.Args) > 2 {
		serve = replicate(os.Args[2], os.Args[3])
	}
	listener := must(net.Listen("tcp", ":80"))
	for {
		conn := must(listener.Accept())
		line, err := bufio.NewReader(conn).ReadString('\n')
		if err == nil {
			line, err = serve(strings.Fields(line))
		}
		if err == nil {
			fmt.Fprintln(conn, line)
		}
		conn.Close()
	}
}
