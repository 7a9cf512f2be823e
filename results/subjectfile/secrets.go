//go:build !wasip1

package subjectfile

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/results/subjectfile/internal/format"
)

// secretPrefix matches what introduces a password in an environment variable, an option, a
// configuration file or SQL.
const secretPrefix = `(?i)(?:(?:password|passwd|pwd|secret|token|requirepass|masterauth|_pass|[_-]key)["']?[ \t]*[:=][ \t]*["']?|` +
	`(?:--[\w-]*(?:password|secret|token)|requirepass|masterauth|auth-pass[ \t]+\S+|bearer)["']?,?[ \t]+["']?|` +
	`(?:password|identified by)[ \t]+')`

var (
	secretInText = regexp.MustCompile(secretPrefix + `([^\s"']+)|://[^\s:/@]+:([^\s/@]+)@`)
	// secretVariable matches a whole NAME=value, whose value may contain any character.
	secretVariable = regexp.MustCompile(`(?i)^\w*(?:password|passwd|pwd|secret|token|_pass|_key)=(.+)$`)
	// notSecret matches switches, options, paths, references to variables, and earlier replacements.
	notSecret = regexp.MustCompile(`(?i)^(?:[01]|yes|no|on|off|true|false|redacted-\d+|[-/$].*)$`)
)

// findSecrets returns the passwords that it recognizes in configuration texts.
func findSecrets(texts []string) (found []string) {
	for _, text := range texts {
		if m := secretVariable.FindStringSubmatch(text); m != nil {
			found = append(found, m[1])
			continue
		}
		for _, m := range secretInText.FindAllStringSubmatch(text, -1) {
			found = append(found, strings.TrimRight(m[1], ";,")+m[2])
		}
	}
	return slices.DeleteFunc(found, notSecret.MatchString)
}

// namesIn returns the words that name something in a system. A password that is part of one, as
// "postgres" often is, cannot be replaced everywhere.
func namesIn(subject string, s *format.System) []string {
	driver, _ := s.Driver.Chosen()
	names := []string{subject, driver, "root", "assay", "password", "default"}
	if d := s.Driver.Postgres; d != nil {
		names = append(names, d.User, d.Database)
	}
	if d := s.Driver.MySQL; d != nil {
		names = append(names, d.User, d.Database)
	}
	for _, r := range s.Roles {
		names = append(names, r.Name, r.Value.User, r.Value.Image.Ref, r.Value.Data, r.Value.Go.Package)
		for _, program := range r.Value.Image.Programs {
			names = append(names, path.Base(program))
		}
	}
	return names
}

// shortestSecret is the length from which a password is unlikely to occur by chance.
const shortestSecret = 6

// redact replaces each password in the files with a placeholder. Servers and clients get the same
// one, so the copy still works. It also returns the passwords that can be removed from any text.
func redact(files map[string][]byte, secrets, names []string) (map[string][]byte, []string) {
	slices.SortFunc(secrets, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	var distinctive []string
	for i, secret := range slices.Compact(secrets) {
		if secret == "" || strings.HasPrefix(secret, "redacted-") {
			continue
		}
		quoted := strconv.Quote(secret)
		forms := fmt.Sprintf("(?:%s|%s|%s)", regexp.QuoteMeta(quoted[1:len(quoted)-1]), regexp.QuoteMeta(strings.ReplaceAll(secret, "'", "''")), regexp.QuoteMeta(secret))
		pattern := "()" + forms + "()"
		if len(secret) < shortestSecret || slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, secret) }) {
			pattern = `((?:` + secretPrefix + `)|://[^\s:/@]+:)` + forms + `(\W|$)`
		} else {
			distinctive = append(distinctive, secret)
		}
		occurrence, err := regexp.Compile(pattern)
		for name, data := range files {
			placeholder := "redacted-" + strconv.Itoa(i+1)
			if err != nil { // it is not UTF-8
				files[name] = bytes.ReplaceAll(data, []byte(secret), []byte(placeholder))
			} else if name != originFile {
				files[name] = occurrence.ReplaceAll(data, []byte("${1}"+placeholder+"${2}"))
			}
		}
	}
	return files, distinctive
}
