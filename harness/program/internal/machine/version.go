package machine

import (
	"path"
	"reflect"
	"runtime"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/tetratelabs/wazero/api"
)

// wazeroVersion is part of the key of cached machine code. If it is empty, wazero looks in the build information,
// which omits the dependencies of a test, and then uses "dev". Tests would not share machine code with the command,
// and would load code that another version of wazero compiled. wazero has no API that sets the version.
//
//go:linkname wazeroVersion github.com/tetratelabs/wazero/internal/version.version
var wazeroVersion string

// init takes the version from the name of wazero's directory in the module cache. A vendored copy has no such name.
func init() {
	function := runtime.FuncForPC(reflect.ValueOf(api.EncodeI32).Pointer())
	file, _ := function.FileLine(function.Entry())
	module := path.Base(path.Dir(path.Dir(file)))
	if version, ok := strings.CutPrefix(module, "wazero@"); ok {
		wazeroVersion = version
	}
}
