package docs

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A mention is a command, or a flag without its command, that a page shows.
type mention struct {
	line  int
	words []string
	// listed is set for the first column of a table of flags.
	listed bool
}

var (
	codeSpan   = regexp.MustCompile("`([^`]+)`")
	shellToken = regexp.MustCompile(`#.*|[;|&]+|(?:'[^']*'|"[^"]*"|[^\s;|&'"])+`)
	assignment = regexp.MustCompile(`^\w+=`)
	unquote    = strings.NewReplacer(`'`, "", `"`, "")
)

// mentions returns the commands in the shell blocks and the code spans of a page.
func mentions(page string) (all []mention) {
	var number int
	var inBlock, inFlagTable bool
	var language, continued string
	add := func(text string, listed bool) {
		for _, words := range splitCommands(text) {
			all = append(all, mention{number, words, listed})
		}
	}
	for line := range strings.Lines(page) {
		number++
		line = strings.TrimSpace(line)
		if info, fence := strings.CutPrefix(line, "```"); fence {
			inBlock = !inBlock
			language, _, _ = strings.Cut(info, " ")
			continue
		}
		if !inBlock {
			isRow := strings.HasPrefix(line, "|")
			inFlagTable = isRow && (inFlagTable || strings.HasPrefix(line, "| flag |"))
			line = strings.ReplaceAll(line, `\|`, "|")
			for _, at := range codeSpan.FindAllStringSubmatchIndex(line, -1) {
				add(line[at[2]:at[3]], inFlagTable && !strings.Contains(line[:at[0]], " | "))
			}
			continue
		}
		command, prompted := strings.CutPrefix(continued+line, "$ ")
		if !prompted && language != "sh" && language != "bash" {
			continue
		}
		if strings.HasSuffix(line, `\`) {
			continued += strings.TrimSuffix(line, `\`)
			continue
		}
		add(command, false)
		continued = ""
	}
	return all
}

// splitCommands splits a shell line into the words of its commands, without comments and assignments.
func splitCommands(line string) (commands [][]string) {
	var words []string
	for _, token := range append(shellToken.FindAllString(line, -1), ";") {
		switch {
		case strings.ContainsAny(token[:1], "#;|&"):
			if words != nil {
				commands, words = append(commands, words), nil
			}
		case words != nil || !assignment.MatchString(token):
			words = append(words, unquote.Replace(token))
		}
	}
	return commands
}

func TestMentions(t *testing.T) {
	page := strings.ReplaceAll(`Use ~assay run -q~.
~~~sh
A=1 go test -run 'a|b' \
  -v | head # -x
~~~
~~~console
$ assay check x; echo
assay printed this
~~~
| flag | meaning |
|---|---|
| ~-seed 1~ | unlike ~-other~ |
`, "~", "`")
	require.Equal(t, []mention{
		{1, []string{"assay", "run", "-q"}, false},
		{4, []string{"go", "test", "-run", "a|b", "-v"}, false},
		{4, []string{"head"}, false},
		{7, []string{"assay", "check", "x"}, false},
		{7, []string{"echo"}, false},
		{12, []string{"-seed", "1"}, true},
		{12, []string{"-other"}, false},
	}, mentions(page))
}
