package namespaces

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestNamespaceRemedy(t *testing.T) {
	sysctls := fstest.MapFS{
		"kernel/unprivileged_userns_clone": {Data: []byte("1\n")},
		"user/max_user_namespaces":         {Data: []byte("63000\n")},
	}
	require.NotContains(t, namespaceRemedy(sysctls), "sysctl")
	sysctls["kernel/apparmor_restrict_unprivileged_userns"] = &fstest.MapFile{Data: []byte("1\n")}
	require.Contains(t, namespaceRemedy(sysctls), "`sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`")
}
