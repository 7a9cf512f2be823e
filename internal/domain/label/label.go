// Package label names worlds and settings for readers. Flags and stored files keep the plain names.
package label

import (
	"cmp"
	"strings"
)

// Unnamed is the name of the only setting of a subject that declares none.
const Unnamed = "default"

// phrases has the worlds whose names mean nothing to a reader.
var phrases = map[string]string{"program": "the simulator"}

// World returns a world as the object of a sentence, such as "the simulator" or "the docker world".
func World(name string) string { return cmp.Or(phrases[name], "the "+name+" world") }

// ShortWorld is like [World] for lists, such as "the simulator" or "docker".
func ShortWorld(name string) string { return cmp.Or(phrases[name], name) }

// WorldTag is like [World] for the parentheses of a headline, such as "simulator" or "docker".
func WorldTag(name string) string { return strings.TrimPrefix(ShortWorld(name), "the ") }

// Setting returns the name of a setting, or that of its subject if the setting is [Unnamed].
func Setting(subject, setting string) string {
	if setting == Unnamed && subject != "" {
		return subject
	}
	return setting
}
