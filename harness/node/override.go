package node

import (
	"maps"
	"slices"
	"strings"
)

// Override changes the arguments and the environment of every node. The zero value changes nothing.
type Override struct {
	// Args are added to the end of the command. A flag of the form -name=value or --name=value
	// instead replaces that flag if the command has it, also where its value is the next argument.
	// A container without a Cmd gets Args as its Cmd, which replaces that of its image.
	Args []string
	// Env has variables as name=value.
	Env []string
}

// Apply returns the container with the override applied to it and to its variants. Init keeps its
// arguments.
func (o Override) Apply(c Container) Container {
	if len(o.Args)+len(o.Env) == 0 {
		return c
	}
	variants := maps.Clone(c.Variants)
	for name, v := range variants {
		if len(v.Entrypoint)+len(v.Cmd) > 0 {
			whole := c.With(name)
			v.Entrypoint, v.Cmd = o.command(whole.Entrypoint, whole.Cmd)
		}
		v.Env = o.environment(v.Env)
		variants[name] = v
	}
	c.Entrypoint, c.Cmd = o.command(c.Entrypoint, c.Cmd)
	c.Env, c.Variants = o.environment(c.Env), variants
	return c
}

func (o Override) command(entrypoint, cmd []string) ([]string, []string) {
	entrypoint, cmd = slices.Clone(entrypoint), slices.Clone(cmd)
	var added, replaced []string
	for _, arg := range o.Args {
		name, value, hasValue := strings.Cut(arg, "=")
		// A flag that Args repeat is a list, so only its first value replaces anything.
		mayReplace := hasValue && strings.HasPrefix(name, "-") && !slices.Contains(replaced, name)
		if mayReplace && (setFlag(cmd, name, value) || setFlag(entrypoint, name, value)) {
			replaced = append(replaced, name)
		} else {
			added = append(added, arg)
		}
	}
	return entrypoint, append(cmd, added...)
}

// setFlag changes the value of the last occurrence of a flag, and reports whether there is one.
func setFlag(args []string, name, value string) bool {
	for i, arg := range slices.Backward(args) {
		switch {
		case arg == name && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-"):
			args[i+1] = value
		case arg == name || strings.HasPrefix(arg, name+"="):
			args[i] = name + "=" + value
		default:
			continue
		}
		return true
	}
	return false
}

func (o Override) environment(env map[string]string) map[string]string {
	changed := map[string]string{}
	maps.Copy(changed, env)
	for _, variable := range o.Env {
		name, value, _ := strings.Cut(variable, "=")
		changed[name] = value
	}
	return changed
}
