package passwords

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// shortest is the length from which a password is unlikely to occur by chance.
const shortest = 6

// scheme matches the start of an Authorization header. The token after it also appears alone.
var scheme = regexp.MustCompile(`(?i)^(?:bearer|basic|token|apikey) +`)

// Replace replaces each password in the files with a placeholder. Servers and clients get the same
// one, so the files still work. A password that is short, or part of one of the names, is replaced
// only where its context shows that it is one. Replace returns the other passwords, which can be
// removed from any text.
func Replace(files map[string][]byte, passwords, names []string) (distinctive []string) {
	for i, password := range passwords {
		passwords[i] = scheme.ReplaceAllString(password, "")
	}
	slices.SortFunc(passwords, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	for i, password := range slices.Compact(passwords) {
		if password == "" || strings.HasPrefix(password, "redacted-") {
			continue
		}
		quoted := strconv.Quote(password)
		forms := fmt.Sprintf("(?:%s|%s|%s)", regexp.QuoteMeta(quoted[1:len(quoted)-1]),
			regexp.QuoteMeta(strings.ReplaceAll(password, "'", "''")), regexp.QuoteMeta(password))
		patterns := []string{"()" + forms + "()"}
		if len(password) < shortest ||
			slices.ContainsFunc(names, func(name string) bool { return strings.Contains(name, password) }) {
			patterns = []string{
				`((?i:` + assignment + `|` + option + `)|` + userAndPassword + `|` + urlUser + `)` + forms + `(\W|$)`,
				`(\btext:[ \t]*(?:\|[-+]?\s+|["'])?)` + forms + `((?:\\r)?\\n["']|["']|\r?\n|$)`, // an inline file
				`^()` + forms + `(\s*)$`, // a whole file
			}
		} else {
			distinctive = append(distinctive, password)
		}
		placeholder := "redacted-" + strconv.Itoa(i+1)
		for _, pattern := range patterns {
			occurrence, err := regexp.Compile(pattern)
			for name, data := range files {
				if err != nil { // The password is not UTF-8.
					files[name] = bytes.ReplaceAll(data, []byte(password), []byte(placeholder))
				} else {
					files[name] = occurrence.ReplaceAll(data, []byte("${1}"+placeholder+"${2}"))
				}
			}
		}
	}
	return distinctive
}
