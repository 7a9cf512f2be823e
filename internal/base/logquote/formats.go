package logquote

import (
	"regexp"
	"strings"
)

func anyOf(patterns ...string) *regexp.Regexp { return regexp.MustCompile(strings.Join(patterns, "|")) }

// level matches the given levels in JSON and in logfmt.
func level(names string) string {
	return `(?i:("(level|lvl|severity)": ?"|(^|\s)(level|lvl)="?)(` + names + `)\b)`
}

var (
	fatalLevel = anyOf(
		`\b(FATAL|PANIC|CRITICAL|FATA|FTL)\b`, level("fatal|panic|crit|critical"),
		`^F\d{4} \d\d:`, // glog
		`(?i:(^|[^\w-])(fatal( error)?:|\[fatal\]|panic: ))`, // free text
		`(^|\s)Fatal error `,
		`\[(emerg|emergency|crit|critical)\] `, `<Fatal> `, `"s":"F"`, // nginx and Erlang, ClickHouse, MongoDB
		` # .*([Ee]xiting|[Aa]borting|Bad file format|Unrecoverable error)`, // Redis marks only warnings
		`[Aa]ssertion .*failed`, `panicked at `, `^terminate called `,
	)
	// harmless matches the lines that only look fatal. PostgreSQL logs FATAL whenever it ends one session, and
	// Redis says that it is exiting also when it was asked to.
	harmless = anyOf(
		`FATAL: +(the database system is |terminating (connection|walreceiver|autovacuum|background worker|logical)|`+
			`connection to client lost|password authentication|no pg_hba.conf entry|(role|database) ".*" does not exist|`+
			`sorry, too many clients|could not (connect to the primary|receive data from WAL|send end-of-streaming))`,
		` # .*(ready to exit|before exiting)`,
	)
	errorLevel = anyOf(`\b(ERROR|SEVERE|ERR)\b`, level("error|eror"))
	// aborting matches the last line of MariaDB and MySQL, which does not name the cause.
	aborting = regexp.MustCompile(`\[ERROR\] (\[\S+\] )*Aborting$`)

	// exception matches the line that names an exception of Java or Python.
	exception = regexp.MustCompile(`^(Exception in thread "|([\w$]+\.)*[\w$]*(Exception|Error)(: |$))`)

	// crashReport matches the causes in the reports that servers print as they die.
	crashReport = anyOf(
		` # (==> \S+:\d+ |Guru Meditation: |Out Of Memory allocating |\w+ \S+ crashed by signal: )`, // Redis
		`InnoDB: Assertion failure`, `\[ERROR\] \S+ got signal \d+`, // MariaDB
		`^#  (SIG[A-Z]+ \(0x|Internal Error \()`, `^# There is insufficient memory for the Java Runtime`,
	)

	// starting matches the line with which a server starts or begins to serve. A script or a supervisor can run it
	// several times in one process of a node, and what it logged before does not explain its end.
	starting = anyOf(
		`starting PostgreSQL \d`, `database system is ready to accept`,
		`Starting MariaDB \d`, `(mariadbd|mysqld): ready for connections`,
		`(Redis|Valkey) is starting`, `Ready to accept connections`,
		`"msg":"(starting an etcd server|ready to serve client requests)"`,
	)

	// continuation matches the lines that belong to the one before: mostly stack frames.
	continuation = regexp.MustCompile(`^(\s|$|Caused by: |>>> )`)
	// handledSignal matches what a program may log about a signal for which the Go runtime prints nothing.
	handledSignal = regexp.MustCompile(`^SIG(HUP|INT|TERM|USR[12])\b`)
)

// An entry is a line of a log together with its continuation.
type entry struct {
	line      string
	traceback bool   // the line ends a traceback of Python, so it names an exception
	cause     string // the innermost cause of an exception of Java
	next      string // the following lines, if the message goes on there
}

const pythonTraceback = "Traceback (most recent call last):"

// endsEarly matches the fatal lines whose reason is on the next line.
var endsEarly = anyOf(`panicked at \S+:$`, `^terminate called `)

func entriesOf(log string) (all []entry) {
	inTraceback := false
	for line := range strings.Lines(log) {
		line = strings.TrimRight(line, "\r\n")
		var previous *entry
		if len(all) > 0 {
			previous = &all[len(all)-1]
		}
		header := erlangHeader.FindString(line)

		switch {
		case previous != nil && header != "" && strings.HasPrefix(previous.line, header) && !isFatal(line):
			previous.extend(line[len(header):])
		case line == pythonTraceback:
			inTraceback = true
		case previous != nil && previous.next == "" && endsEarly.MatchString(previous.line):
			previous.next = line
		case previous != nil && strings.HasPrefix(line, "Caused by: "):
			previous.cause = line
		case !continuation.MatchString(line):
			all = append(all, entry{line: line, traceback: inTraceback})
			inTraceback = false
		}
	}
	return all
}

// extend adds a line to the message, as far as a quotation has room.
func (e *entry) extend(line string) {
	if len(e.next) < fatalWidth {
		e.next = strings.TrimSpace(e.next + " " + strings.TrimSpace(line))
	}
}

func isFatal(line string) bool { return fatalLevel.MatchString(line) && !harmless.MatchString(line) }

func (e entry) isFatal() bool { return isFatal(e.line) }

func (e entry) isException() bool { return e.traceback || exception.MatchString(e.line) }

func (e entry) quote() string {
	text := shorten(e.line)
	if e.next != "" {
		text += " " + shorten(e.next)
	}
	if e.cause != "" {
		text += gap + shorten(e.cause)
	}
	return text
}
