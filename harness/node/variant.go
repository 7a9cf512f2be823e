package node

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

// Variant overrides the fields of a [Container] for some starts. Empty fields are unchanged.
type Variant struct {
	Image      string
	Entrypoint []string
	Cmd        []string
	Env        map[string]string // added to the container's
}

// VariantsFor returns the variants that apply to a start, in order. The requested one may be empty.
// First means that the node has not run on its disk yet, and upgraded that an earlier start used
// [harness.Upgraded].
func (c Container) VariantsFor(requested string, first, upgraded bool) (names []string) {
	add := func(name string, applies bool) {
		if _, defined := c.variant(name); defined && applies && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	add(harness.Upgraded, upgraded || requested == harness.Upgraded)
	add(harness.FirstStart, first)
	add(requested, true)
	return names
}

// variant returns the variant that a request names, either as NAME or as NAME=VALUE; see
// [harness.VariantStarter].
func (c Container) variant(request string) (v Variant, defined bool) {
	if v, defined = c.Variants[request]; defined {
		return v, true
	}
	name, value, _ := strings.Cut(request, "=")
	v, defined = c.Variants[name]
	v.Entrypoint, v.Cmd, v.Env = slices.Clone(v.Entrypoint), slices.Clone(v.Cmd), maps.Clone(v.Env)
	for _, args := range [][]string{v.Entrypoint, v.Cmd} {
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "{value}", value)
		}
	}
	for key, text := range v.Env {
		v.Env[key] = strings.ReplaceAll(text, "{value}", value)
	}
	return v, defined
}

// With returns the container with these variants applied in order.
func (c Container) With(variants ...string) Container {
	for _, name := range variants {
		v, _ := c.variant(name)
		c.Image = cmp.Or(v.Image, c.Image)
		if len(v.Entrypoint) > 0 {
			c.Entrypoint = v.Entrypoint
		}
		if len(v.Cmd) > 0 {
			c.Cmd = v.Cmd
		}
		env := map[string]string{}
		maps.Copy(env, c.Env)
		maps.Copy(env, v.Env)
		c.Env = env
	}
	return c
}

// HasVariant reports whether a request, NAME or NAME=VALUE, names one of the container's variants.
func (c Container) HasVariant(request string) bool {
	_, defined := c.variant(request)
	return defined
}
