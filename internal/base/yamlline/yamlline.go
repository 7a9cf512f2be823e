// Package yamlline finds the line of a key in a YAML document.
package yamlline

import (
	"strings"

	"go.yaml.in/yaml/v3"
)

// Deepest follows several paths with dots, and returns the line of the key at which the most complete one ends. Of two
// paths that lack the same number of keys, the first counts. It returns 0 if the text is invalid, or has none of the keys.
func Deepest(text []byte, paths ...string) (line int) {
	var document yaml.Node
	if yaml.Unmarshal(text, &document) != nil || len(document.Content) == 0 {
		return 0
	}

	fewest := -1
	for _, path := range paths {
		at, missing := follow(document.Content[0], strings.Split(path, "."))
		if at > 0 && (fewest < 0 || missing < fewest) {
			line, fewest = at, missing
		}
	}
	return line
}

// follow returns the line of the last key of a path that exists, and the number of keys after it.
func follow(n *yaml.Node, path []string) (line, missing int) {
	for i, name := range path {
		key, value := entry(n, name)
		if key == nil {
			return line, len(path) - i
		}
		line, n = key.Line, value
	}
	return line, 0
}

func entry(n *yaml.Node, name string) (key, value *yaml.Node) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	for i := 0; n.Kind == yaml.MappingNode && i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return n.Content[i], n.Content[i+1]
		}
	}
	return nil, nil
}
