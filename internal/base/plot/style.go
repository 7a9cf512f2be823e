package plot

import (
	_ "embed"
	"html/template"
	"strings"
)

// Style is the style sheet that all pages share, and the pictures on them.
//
//go:embed page.css
var Style string

// Code writes a command in HTML, such that a narrow page breaks it between its words, and within
// them where a list has a comma.
func Code(command string) template.HTML {
	words := strings.Split(string(Breakable(command)), " ")
	return template.HTML("<span>" + strings.Join(words, "</span> <span>") + "</span>")
}

// Breakable escapes a text, and lets a line end after each of its commas, as in a list of faults.
func Breakable(text string) template.HTML {
	return template.HTML(strings.ReplaceAll(template.HTMLEscapeString(text), ",", ",<wbr>"))
}
