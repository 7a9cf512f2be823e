//go:build enable_antithesis_sdk

package assert

import (
	"runtime"

	"github.com/antithesishq/antithesis-sdk-go/internal"
)

func report(kind string, mustHit, condition bool, message string, details map[string]any) {
	_, file, line, _ := runtime.Caller(2)
	internal.Write(kind, mustHit, condition, message, details, file, line)
}
