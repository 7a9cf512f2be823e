package assemble

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/mattn/go-shellwords"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// commandToken matches a template action, a quoted text, a line continuation, an escape, or other text.
var commandToken = regexp.MustCompile(
	`(?s)^(?:\{\{.*?(?:\}\}|$)|'[^']*'?|"(?:\\.|[^"\\])*"?|\\[ \t]*\r?\n|\\.|[\w-]+|.)`)

// unfold removes line continuations from double quotes.
var unfold = strings.NewReplacer(`\\`, `\\`, "\\\n", "")

// joinLines removes the comments and line continuations of a command. Where YAML has joined the lines
// already, the end of a comment is unknown, so a comment is an error.
func joinLines(w format.Words) (string, error) {
	if !strings.ContainsAny(w.Text, `#\`) {
		return w.Text, nil
	}
	var out strings.Builder
	betweenWords := true
	for rest := w.Text; rest != ""; {
		token := commandToken.FindString(rest)
		rest = rest[len(token):]
		switch comment := token == "#" && betweenWords; {
		case comment && w.Literal:
			_, rest, _ = strings.Cut(rest, "\n")
		case comment && (w.Folded || rest != "" && strings.ContainsAny(rest[:1], " \t-")):
			return "", fmt.Errorf("the command has a comment (%q), which would become arguments: remove it, "+
				"write the command as a block after |, or quote the #", textfmt.Clip("#"+rest, 30))
		case token[0] == '\\' && strings.HasSuffix(token, "\n"), betweenWords && (token == `\ ` || token == `\`):
		case token == `\ ` && (strings.HasPrefix(rest, "--") || w.Folded && strings.HasPrefix(rest, "-")):
			return "", errors.New("a backslash joins a flag to the previous word: remove it, or use quotes")
		default:
			if token[0] == '"' {
				token = unfold.Replace(token)
			}
			out.WriteString(token)
			betweenWords = strings.Contains(" \t\r\n", token)
		}
	}
	return out.String(), nil
}

// splitCommand returns the arguments of an expanded command.
func splitCommand(line string) ([]string, error) {
	line, err := joinLines(format.Words{Text: line}) // a variable may have several lines too
	if err != nil {
		return nil, err
	}
	parser := &shellwords.Parser{}
	argv, err := parser.Parse(line)
	if err != nil {
		return nil, errors.New("the command has an unclosed quote, or a parenthesis outside quotes")
	}
	if parser.Position >= 0 {
		return nil, errors.New("the command has a shell operator such as ; | & or >, but runs without a shell: " +
			`quote the character, or write [sh, -c, "…"]`)
	}
	return argv, nil
}
