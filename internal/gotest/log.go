package gotest

import (
	"fmt"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// These methods shadow those of testing.T, so that everything a test prints is safe for a terminal.
// Errors and reports contain keys, server errors and the logs of nodes.

func (k *test) Log(args ...any) {
	k.Helper()
	k.T.Log(textfmt.Terminal(fmt.Sprint(args...)))
}

func (k *test) Logf(format string, args ...any) {
	k.Helper()
	k.T.Log(textfmt.Terminal(fmt.Sprintf(format, args...)))
}

func (k *test) Errorf(format string, args ...any) {
	k.Helper()
	k.T.Error(textfmt.Terminal(fmt.Sprintf(format, args...)))
}

func (k *test) Fatalf(format string, args ...any) {
	k.Helper()
	k.T.Fatal(textfmt.Terminal(fmt.Sprintf(format, args...)))
}

// require ends the test if there is an error, and names any flags in it as go test has them.
func (k *test) require(err error) {
	k.Helper()
	if err != nil {
		k.Fatalf("assay: %s", advice(err))
	}
}
