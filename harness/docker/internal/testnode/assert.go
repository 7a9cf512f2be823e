package main

import (
	"fmt"
	"net/http"
	"os"
)

// GET /assert?message= fails an assertion. Like an Antithesis SDK for Go before v0.8.0, every process
// first truncates the output file. Like the SDK for C++, it gives up unless it can set the mode.
func init() {
	f, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil || f.Truncate(0) != nil || f.Chmod(0o600) != nil {
		return
	}
	http.HandleFunc("/assert", func(_ http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(f, `{"antithesis_assert":{"message":%q,"assert_type":"always","hit":true,"must_hit":true,"condition":false}}`+"\n", r.FormValue("message"))
	})
}
