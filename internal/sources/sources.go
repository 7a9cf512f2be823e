// Package sources finds what programs are built from: the running one, and parts of assay
// itself outside a checkout.
package sources

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// Module is the path of assay's module.
const Module = "github.com/assay-chaos/assay"

// Of returns the directory to build a package in if the current one does not know it: where the
// module's sources lay when this program was built, which is a checkout or the go command's
// cache of modules. It is "" if they are not there, or the package is not among them.
func Of(pkg string) string {
	_, file, _, _ := runtime.Caller(0)
	root := filepath.Join(filepath.Dir(file), "..", "..")
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil || !filepath.IsAbs(file) || !strings.HasPrefix(pkg, Module+"/") {
		return ""
	}
	return root
}
