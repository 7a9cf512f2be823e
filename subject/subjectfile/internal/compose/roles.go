//go:build !wasip1

package compose

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// maxInline is the size of the largest file whose content is written into the roles.
const maxInline = 64 << 10

// Roles returns the services as the key roles of a subject file in a directory. A service that has
// the port clientPort lists it first.
func (p Project) Roles(dir string, clientPort int) ([]byte, error) {
	w := &writer{dir: dir, secrets: p.Secrets}
	var roles []any
	for _, s := range p.Services {
		roles = append(roles, s.Name, w.role(s, clientPort))
	}
	doc := w.mapping("roles", w.mapping(roles...))
	doc.HeadComment = fmt.Sprintf("The services of %q, as assay read them.", filepath.Base(p.Files[0]))
	var out bytes.Buffer
	e := yaml.NewEncoder(&out)
	e.SetIndent(2)
	err := errors.Join(w.err, e.Encode(doc), e.Close())
	return out.Bytes(), err
}

type writer struct {
	dir     string
	secrets []string
	err     error
}

func (w *writer) role(s Service, clientPort int) *yaml.Node {
	c, image := s.Container, s.Image
	ports := slices.Clone(c.Ports)
	if i := slices.Index(ports, clientPort); i > 0 {
		ports = slices.Insert(slices.Delete(ports, i, i+1), 0, clientPort)
	}
	ulimits, files := map[string]string{}, map[string]*yaml.Node{}
	for name, u := range c.Ulimits {
		ulimits[name] = fmt.Sprintf("%d:%d", u.Soft, u.Hard)
	}
	for _, f := range c.Files {
		files[f.Path] = w.file(f)
	}
	var ready, after []*yaml.Node
	for _, name := range s.After {
		after = append(after, w.mapping("role", name, "until", s.Until[name]))
	}
	if s.Health != nil {
		ready = append(ready, w.mapping("run", literals(s.Health)))
	}
	// The service's name must still resolve if the subject file raises the count.
	aliases := slices.Compact(slices.Sorted(slices.Values(append([]string{s.Name}, c.Aliases...))))
	return w.mapping(
		"count", s.Count, "job", s.Job, "retry", s.Job && s.Retry,
		"image", w.mapping("ref", image.Ref, "platform", image.Platform, "dockerfile", w.path(image.Dockerfile),
			"context", w.path(image.Context), "args", literalValues(image.Args)),
		"entrypoint", literals(c.Entrypoint), "command", literals(c.Cmd), "env", literalValues(c.Env),
		"ports", ports, "data", c.DataDirs(), "user", c.User, "workdir", c.WorkDir, "after", after, "ready", ready,
		"hostname", c.Hostname, "aliases", aliases, "stop-signal", c.StopSignal, "shm-size", c.ShmSize,
		"ulimits", ulimits,
		"capabilities", c.Capabilities, "devices", c.Devices, "cpus", c.CPUs, "memory", c.Memory, "files", files)
}

func (w *writer) file(f docker.File) *yaml.Node {
	keys := []any{"mode", fmt.Sprintf("%o", f.Mode.Perm()), "link", f.Link, "directory", f.Mode.IsDir()}
	if f.UID != 0 || f.GID != 0 {
		keys = append(keys, "owner", fmt.Sprintf("%d:%d", f.UID, f.GID))
	}
	data, err := f.Content()
	w.err = errors.Join(w.err, err)
	text := strings.TrimSpace(string(data))
	// A password is replaced in a run directory, but a placeholder cannot stand in for a key.
	key := strings.Contains(text, "PRIVATE KEY") || strings.Contains(text, "\n") && slices.Contains(w.secrets, text)
	if f.Source != "" && (key || len(data) > maxInline || !utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0) {
		if !key {
			return w.mapping(append(keys, "from", w.path(f.Source))...)
		}
		return w.mapping(append(keys, "from", literal(f.Source), "private", true)...)
	}
	return w.mapping(append(keys, "text", literal(string(data)))...)
}

// path returns a path relative to the subject file, so that the roles work in another checkout.
func (w *writer) path(name string) string {
	if relative, err := filepath.Rel(w.dir, name); err == nil {
		name = filepath.ToSlash(relative)
	}
	return literal(name)
}

// mapping keeps the order of its keys and values, and omits empty values. A list of words is written
// on one line, where a password is recognized by the option before it.
func (w *writer) mapping(pairs ...any) *yaml.Node {
	m := &yaml.Node{Kind: yaml.MappingNode}
	for pair := range slices.Chunk(pairs, 2) {
		v := reflect.ValueOf(pair[1])
		if v.IsZero() || (v.Kind() == reflect.Map || v.Kind() == reflect.Slice) && v.Len() == 0 {
			continue
		}
		var key, value yaml.Node
		w.err = errors.Join(w.err, key.Encode(pair[0]), value.Encode(pair[1]))
		switch pair[1].(type) {
		case []string, []int:
			value.Style = yaml.FlowStyle
		}
		m.Content = append(m.Content, &key, &value)
	}
	return m
}

// literal returns the template that expands to a text.
func literal(text string) string {
	// YAML cannot hold invalid UTF-8, and treats these characters as line breaks.
	if !utf8.ValidString(text) || strings.ContainsAny(text, "\u0085\u2028\u2029") {
		return "{{" + strconv.QuoteToASCII(text) + "}}"
	}
	text = strings.ReplaceAll(text, "{{", `{{"{{"}}`)
	if strings.Contains(text, "\n") && strings.ContainsAny(text[:1], " \t\n") { // the encoder misindents such a block
		return `{{""}}` + text
	}
	return text
}

func literals(texts []string) []string {
	return xslices.Map(texts, literal)
}

func literalValues(texts map[string]string) map[string]string {
	templates := map[string]string{}
	for name, text := range texts {
		templates[name] = literal(text)
	}
	return templates
}
