package logquote

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	pg    = "2026-01-01 10:00:00.000 UTC [1] "
	maria = "2026-01-01 10:00:00 0 "
	redis = "1:M 01 Jan 2026 10:00:00.000 "

	erlang      = "2026-01-01 10:00:00.000000+00:00 [error] <0.241.0> "
	erlangLater = "2026-01-01 10:00:10.000000+00:00 [error] <0.247.0> "
	dump        = "Crash dump is being written to: erl_crash.dump...done\n"
)

var noise = strings.Repeat("served a request\n", 40)

// The lines that the quotation has begin with "> ".
var logs = map[string]string{
	"empty":         "",
	"no fatal line": "opening the log\n> record 7 is damaged\n",
	"Go":            "level=fatal msg=earlier\n> panic: no quorum\n\ngoroutine 1 [running]:\nmain.main()\n",
	"Go, a handled signal": "SIGHUP: reloading\n" +
		"> level=fatal msg=\"cannot open the log\"\n> closed\n",

	"PostgreSQL": "> " + pg + "FATAL:  lock file \"postmaster.pid\" is empty\n" +
		"> " + pg + "HINT:  Either another server is starting, or the lock file is the remnant of a previous server startup crash.\n",
	"PostgreSQL, with refused sessions": pg + "LOG:  invalid primary checkpoint record\n" +
		"> " + pg + "PANIC:  could not locate a valid checkpoint record\n" +
		pg + "FATAL:  the database system is starting up\n" +
		pg + "LOG:  aborting startup due to startup process failure\n" +
		"> " + pg + "LOG:  database system is shut down\n",
	"PostgreSQL, an earlier start": pg + "FATAL:  lock file \"postmaster.pid\" is empty\n" +
		pg + "LOG:  starting PostgreSQL 15.8 on x86_64-pc-linux-gnu\n" +
		"> " + pg + "LOG:  redo starts at 0/1500000\n",

	"MariaDB": maria + "[ERROR] Incorrect definition of table mysql.event\n" + noise +
		"> " + maria + "[ERROR] InnoDB: Missing FILE_CHECKPOINT at 45000\n" +
		maria + "[ERROR] InnoDB: Plugin initialization aborted with error Generic error\n" +
		maria + "[Note] InnoDB: Starting shutdown...\n" +
		maria + "[ERROR] Plugin 'InnoDB' registration as a STORAGE ENGINE failed.\n" +
		maria + "[Note] Plugin 'FEEDBACK' is disabled.\n" +
		maria + "[ERROR] Unknown/unsupported storage engine: InnoDB\n" +
		"> " + maria + "[ERROR] Aborting\n",
	"MariaDB, a crash": "> 2026-01-01 10:00:00 0x7f  InnoDB: Assertion failure in file ./fil0fil.cc line 604\n" +
		"260101 10:00:00 [ERROR] mysqld got signal 6 ;\n" + noise + "> Kernel version: Linux\n",

	"Redis": "> " + redis + "# Short read or OOM loading DB. Unrecoverable error, aborting now.\n" +
		"> [offset 9] Unexpected EOF reading RDB file\n",
	"Redis, a crash": "=== REDIS BUG REPORT START: Cut & paste starting from here ===\n" +
		redis + "# === ASSERTION FAILED ===\n" + "> " + redis + "# ==> db.c:188 'de != NULL' is not true\n" + noise +
		"  Some other issues could be detected by redis-server --check-system\n",
	"Redis, a shutdown": redis + "* Saving the final RDB snapshot before exiting.\n" +
		redis + "# Redis is now ready to exit, bye bye...\n> done\n",

	"etcd": `{"level":"info","msg":"config","log-level":"fatal"}` + "\n" +
		`> {"level":"fatal","ts":"2026-01-01T10:00:00Z","msg":"discovery failed","error":"wal: crc mismatch"}` + "\n" +
		`> {"level":"info","msg":"closed"}` + "\n",
	"logfmt, an error": "> level=error msg=\"cannot replay\" err=EOF\n> level=info msg=stopped\n",
	"an old error":     "level=error msg=\"peer is unreachable\"\nlevel=info msg=a\nlevel=info msg=b\n> level=info msg=c\n",
	"an old exception": "java.io.IOException: reset\n\tat a.B.c(B.java:1)\n" + noise + "> stopping\n",
	"not fatal":        "a non-fatal error: retrying\n> stopping\n",

	"Erlang": "> " + erlang + "** FATAL ** the table is damaged\n" +
		strings.Repeat(erlangLater+"** Generic server a terminating\n"+erlang+"  crasher:\n", 40) +
		"Kernel pid terminated (application_controller) (killed)\n\n> " + dump,
	"Erlang, no fatal level": erlang + "BOOT FAILED\n" +
		"> Kernel pid terminated (application_controller) ({cannot_read_file,\"a\"})\r\n\r\n> " + dump,
	"Erlang, an old fatal line": erlang + "** FATAL ** earlier\n" + noise + "> eheap_alloc: Cannot allocate 8 bytes\n\n> " + dump,

	"nginx": "> 2026/01/01 10:00:00 [emerg] 7#7: bind() to 0.0.0.0:80 failed\n> closing\n",

	"Java": "> Exception in thread \"main\" java.lang.RuntimeException: cannot start\n\tat a.B.main(B.java:1)\n" +
		"Caused by: java.lang.IllegalStateException: no log\n\tat a.B.open(B.java:2)\n" +
		"> Caused by: java.io.EOFException\n" + strings.Repeat("\tat a.B.read(B.java:3)\n", 100) + "\t... 12 more\n",
	"Java, logged": "> 10:00:00 FATAL Unable to load the database\n> java.io.IOException: CRC check failed\n" +
		"\tat a.B.c(B.java:1)\n> 10:00:00 INFO Shutting down\n",
	"Python": "Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'a'\n\n" +
		"During handling of the above exception, another exception occurred:\n\n" +
		"Traceback (most recent call last):\n  File \"a.py\", line 3\n    load()\n> store.Corrupt: bad header\n> closing\n",
}

func TestEnd(t *testing.T) {
	for name, marked := range logs {
		var log strings.Builder
		var want []string
		for line := range strings.Lines(marked) {
			line, quoted := strings.CutPrefix(line, "> ")
			log.WriteString(line)
			if quoted {
				want = append(want, strings.TrimSpace(line))
			}
		}
		require.Equal(t, strings.Join(want, gap), End(log.String(), Fatal(log.String())), name)
	}
}

func TestDistantFatalLineIsQuotedButIdentifiesNothing(t *testing.T) {
	log := "FATAL cannot open the log\n" + noise + "shut down\n"
	require.Equal(t, "FATAL cannot open the log (much earlier)"+gap+"shut down", End(log, Fatal(log)))
	require.False(t, Identifies(log, Fatal(log)))

	restarted := "FATAL cannot open the log\nRedis is starting\n" + noise
	require.Empty(t, Fatal(restarted))
}

func TestColorsHideNoLevel(t *testing.T) {
	log := "\x1b[31mFATA\x1b[0m[0002] cannot open the log\n\x1b[36mINFO\x1b[0m[0002] closed\n\x1b[0m\n"
	require.Equal(t, "FATA[0002] cannot open the log"+gap+"INFO[0002] closed", End(log, Fatal(log)))
	require.True(t, Identifies(log, Fatal(log)))

	require.Equal(t, "INFO closed", End("\x1b[1;36mINFO\x1b[m\x1b[K closed\n", ""))
}

func TestMessageOnTwoLines(t *testing.T) {
	log := "thread 'main' panicked at src/wal.rs:7:5:\nbad checksum\nnote: run with `RUST_BACKTRACE=1`\n"
	require.Equal(t, "thread 'main' panicked at src/wal.rs:7:5: bad checksum", Fatal(log))
}

func TestLongJSONKeepsItsMessage(t *testing.T) {
	log := `{"level":"fatal","ts":1.5,"caller":"` + strings.Repeat("a/", 200) + `","msg":"failed","error":"crc","stacktrace":"a\n\t\"b\""}`
	require.Equal(t, `{"level":"fatal","msg":"failed","error":"crc"}`, End(log, Fatal(log)))
}

func TestFatalJoinsTheLinesOfAnErlangMessage(t *testing.T) {
	log := erlang + "** ERROR ** (core dumped)\n" +
		erlang + " ** FATAL ** crashed: {\"Cannot read schema\",\n" +
		erlang + "                       not_a_dets_file}\n" +
		erlangLater + "** Generic server a terminating\n"
	require.Equal(t, erlang+` ** FATAL ** crashed: {"Cannot read schema", not_a_dets_file}`, Fatal(log))
}

func TestFatalNamesTheChildThatEndedAnErlangApplication(t *testing.T) {
	report := func(reason string) string {
		return "=SUPERVISOR REPORT====\n    errorContext: child_terminated\n    reason: " + reason + "\n"
	}
	log := report("timeout") + report("{badarith,[{app,f,2}]}") + report("shutdown") +
		"Kernel pid terminated (application_controller) ({application_terminated,store,shutdown})\n\n" + dump
	require.Equal(t, "a process exited with {badarith,[{app,f,2}]}", Fatal(log))
}

func FuzzEnd(f *testing.F) {
	for _, log := range logs {
		f.Add(strings.ReplaceAll(log, "> ", ""))
	}
	f.Fuzz(func(t *testing.T, log string) {
		end := End(log, Fatal(log))
		require.NotContains(t, end, "\n")
		require.Less(t, len([]rune(end)), 8*fatalWidth)
	})
}
