// Package sites names and counts the sites that nodes pass, in the same way for every world; see [harness.Site].
package sites

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

// mostFileSites bounds the sites of a server that names its files at random. Further files share the object "other".
const mostFileSites = 1000

// A Counter counts the passes of one site.
type Counter struct {
	Name   string
	ByNode []harness.Site // without Name and Node
	passes uint64         // of all nodes
}

// Pass counts a pass by a node.
func (c *Counter) Pass(node int, now int64) {
	own := &c.ByNode[node]
	if own.Count == 0 {
		own.First = now
	}
	own.Last = now
	own.Count++
	c.passes++
}

// A key is a site before its path is reduced to a class of files.
type key struct {
	point  harness.SitePoint
	object string
}

// A Table has the sites that some nodes have passed. The zero value is empty. It is not safe for concurrent use.
type Table struct {
	ByName map[string]*Counter
	byKey  map[key]*Counter
}

// Exclusions are patterns for the files of a node that have no sites; see [harness.Files].
type Exclusions []string

// Cover reports whether the object of a site is an excluded file.
func (e Exclusions) Cover(object string) bool {
	matches := func(pattern string) bool { return harness.Files(pattern).Match(object) }
	return strings.HasPrefix(object, "/") && slices.ContainsFunc(e, matches)
}

// Unlistable matches the characters that have a meaning in a fault list or a pattern.
var Unlistable = regexp.MustCompile(`[^\w./-]`)

// Find returns the counter of a site, in a table of so many nodes. The object of a file is its absolute path.
func (t *Table) Find(point harness.SitePoint, object string, nodes int) *Counter {
	if c := t.byKey[key{point, object}]; c != nil {
		return c
	}

	name := string(point) + "/" + object
	if strings.HasPrefix(object, "/") {
		name = string(point) + Unlistable.ReplaceAllString(fileclass.Of(object, "N"), "_")
		if t.ByName[name] == nil && len(t.ByName) >= mostFileSites {
			name = string(point) + "/other"
		}
	}

	c := t.Named(name, nodes)
	t.byKey[key{point, object}] = c
	return c
}

// Named is like Find for the name of a site.
func (t *Table) Named(name string, nodes int) *Counter {
	if t.ByName == nil {
		*t = Table{ByName: map[string]*Counter{}, byKey: map[key]*Counter{}}
	}
	if t.ByName[name] == nil {
		t.ByName[name] = &Counter{Name: name, ByNode: make([]harness.Site, nodes)}
	}
	return t.ByName[name]
}

// Passed returns the sites that have a pass, in the order of [Compare].
func (t *Table) Passed() (all []harness.Site) {
	for name, c := range t.ByName {
		for node, passed := range c.ByNode {
			if passed.Name, passed.Node = name, node; passed.Count > 0 {
				all = append(all, passed)
			}
		}
	}
	slices.SortFunc(all, Compare)
	return all
}

// Compare orders sites by name and node.
func Compare(a, b harness.Site) int {
	return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node))
}
