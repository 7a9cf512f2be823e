package plot

import (
	_ "embed"
	"html/template"
	"strings"
)

// Style is the style sheet of all pages and pictures.
//
//go:embed page.css
var Style string

// Code formats a command as HTML that wraps between words and after commas.
func Code(command string) template.HTML {
	words := strings.Split(string(Breakable(command)), " ")
	return template.HTML("<span>" + strings.Join(words, "</span> <span>") + "</span>")
}

// Breakable escapes a text, and lets a line end after each of its commas, as in a list of faults.
func Breakable(text string) template.HTML {
	return template.HTML(strings.ReplaceAll(template.HTMLEscapeString(text), ",", ",<wbr>"))
}
