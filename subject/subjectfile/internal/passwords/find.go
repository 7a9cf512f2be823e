// Package passwords recognizes passwords in a system's configuration, and replaces them in the copy
// that a run directory keeps.
package passwords

import (
	"regexp"
	"strings"
)

const (
	// assignment and option match what introduces a password in a configuration file, SQL or a
	// command line. What follows an option may also be the next option.
	assignment = `(?:password|passwd|pwd|secret|token|requirepass|masterauth|_pass|[_-]key)["']?[ \t]*[:=][ \t]*["']?|` +
		`(?:password|identified by)[ \t]+'`
	option = `(?:--[\w-]*(?:password|secret|token)|requirepass|masterauth|auth-pass[ \t]+\S+|` +
		`bearer)["']?,?[ \t]+["']?`
	urlUser = `://[^\s:/@]*:`
	// userAndPassword matches what precedes a password in a Redis ACL rule, Galera's wsrep_sst_auth
	// and a line of .pgpass.
	userAndPassword = `(?im:(?:^[ \t]*user|setuser|--user)[ \t]+\S+(?:[ \t]+[^\s>]+)*?[ \t]+["']?>|` +
		`sst[_-]auth[ \t]*=[ \t]*["']?[^\s:]+:|` +
		`^[ \t]*[\w.*-]+:(?:\d+|\*):[\w*-]+:[\w*-]+:)`
)

var (
	inText   = regexp.MustCompile(`(?i)(?:` + userAndPassword + `|` + assignment + `|(` + option + `))([^\s"']+)`)
	inURL    = regexp.MustCompile(urlUser + `([^\s/@]+)@`)
	sstAuth  = regexp.MustCompile(`(?i)sst_auth=["']?[^\s:]+:([^\s"']+)`)
	variable = regexp.MustCompile(`^(\w+)=(.+)$`)

	secretName = regexp.MustCompile(`(?i)passw(or)?d|passphrase|secret|token|credential|` +
		`(^|_)(pass|auth)($|_)|_pwd($|_)|(_|api|access|private)key$|(api|access|private)_?key`)
	otherName = regexp.MustCompile(`(?i)_(file|path|dir|method|mode|type|ttl|user|username)$`)

	// placeholder matches switches, references to variables, and earlier replacements.
	placeholder = regexp.MustCompile(
		`^(?:(?i:|[01]|yes|no|on|off|true|false)|redacted-\d+|\$[A-Z_][A-Z0-9_]*|\$\d|\$[{(].*)$`)
	filePath   = regexp.MustCompile(`^(?:/[\w.@-]+){2,}/?$|^/[\w-]+\.[a-z]+$`)
	optionName = regexp.MustCompile(`^(?:--[a-z][\w-]*(?:=.*)?|-[a-zA-Z]|-)$`)
)

// InVariable returns the passwords in an environment variable: its value if its name suggests a
// password, and those in URLs.
func InVariable(name, value string) []string {
	found := inURLs(value)
	if secretName.MatchString(name) && !otherName.MatchString(name) && isPassword(value) {
		if m := sstAuth.FindStringSubmatch(name + "=" + value); m != nil {
			value = m[1]
		}
		found = append(found, value)
	}
	return found
}

// InText returns the passwords in a command line, a configuration file, SQL, or NAME=value.
func InText(text string) []string {
	if m := variable.FindStringSubmatch(text); m != nil && (secretName.MatchString(m[1]) || m[1] == "PWD") {
		return InVariable(m[1], m[2]) // The value may contain any character.
	}
	found := inURLs(text)
	for _, m := range inText.FindAllStringSubmatch(text, -1) {
		value := strings.TrimRight(m[2], ";,")
		if afterOption := m[1] != ""; isPassword(value) && !(afterOption && optionName.MatchString(value)) {
			found = append(found, value)
		}
	}
	return found
}

func inURLs(text string) (found []string) {
	for _, m := range inURL.FindAllStringSubmatch(text, -1) {
		if !placeholder.MatchString(m[1]) {
			found = append(found, m[1])
		}
	}
	return found
}

func isPassword(value string) bool {
	return !placeholder.MatchString(value) && !filePath.MatchString(value)
}
