package namespaces

import (
	"bytes"
	"io/fs"
	"strings"
)

// namespaceRemedy returns how to get user namespaces on a machine with these sysctls.
func namespaceRemedy(sysctls fs.FS) string {
	var settings []string
	for _, s := range []struct{ name, forbids, permits string }{
		{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu 24.04
		{"kernel.unprivileged_userns_clone", "0", "1"},
		{"user.max_user_namespaces", "0", "15000"},
	} {
		value, err := fs.ReadFile(sysctls, strings.ReplaceAll(s.name, ".", "/"))
		if err == nil && string(bytes.TrimSpace(value)) == s.forbids {
			settings = append(settings, s.name+"="+s.permits)
		}
	}
	if len(settings) == 0 {
		return "An unprivileged user needs user namespaces, and a container must be privileged"
	}
	return "This machine restricts user namespaces. " +
		"To permit them for all users until the next boot, run `sudo sysctl -w " + strings.Join(settings, " ") + "`"
}
