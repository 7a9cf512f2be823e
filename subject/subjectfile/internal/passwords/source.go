package passwords

import (
	"regexp"
	"slices"
)

var (
	sourceName = regexp.MustCompile(`\.(py|js|mjs|ts|rb|pl|php|lua|go|java|rs|c|cc|cpp)$`)
	shebang    = regexp.MustCompile(`^#!.*(python|node|ruby|perl|php|lua)`)
	// literal matches a string on one line, and the name that it is assigned to, if any.
	literal = regexp.MustCompile(
		`(?:(\w+)["']?[ \t]*(?::=|=>|[:=])[ \t]*)?(?:"((?:[^"\\\n]|\\.)*)"|'((?:[^'\\\n]|\\.)*)')`)
	// envDefault matches a template's reference to an environment variable that has a default.
	envDefault = regexp.MustCompile(`\benv[ \t]+\\?"(\w+)\\?"[ \t]+\\?"([^"\\]+)\\?"`)
)

// Searchable returns the parts of a file to pass to [InText]. In a program's source these are only
// the string literals, because a name such as token is usually followed by code.
func Searchable(name, content string) []string {
	if !sourceName.MatchString(name) && !shebang.MatchString(content) {
		return []string{content}
	}
	var texts []string
	for _, m := range literal.FindAllStringSubmatch(content, -1) {
		text := m[2] + m[3]
		if texts = append(texts, text); m[1] != "" {
			texts = append(texts, m[1]+"="+text)
		}
	}
	return texts
}

// InDefaults returns the passwords among the defaults of {{env "NAME" "DEFAULT"}} in a template. A
// default is one if the name suggests that, or if the variable's value is a known password.
func InDefaults(template string, getenv func(string) string, known []string) (found []string) {
	for _, m := range envDefault.FindAllStringSubmatch(template, -1) {
		if value := getenv(m[1]); value != "" && slices.Contains(known, value) {
			found = append(found, m[2])
		} else {
			found = append(found, InVariable(m[1], m[2])...)
		}
	}
	return found
}
