package build

import (
	"cmp"

	"github.com/assay-chaos/assay/harness/internal/antithesis"
	"github.com/assay-chaos/assay/harness/internal/antithesis/gosdk"
)

// sdkWithoutCgo is the fix for the versions of the Antithesis SDK that need cgo.
var sdkWithoutCgo = Fix{
	Module: antithesis.GoModule + "@",
	Skip:   []string{"internal/emit.go"},
	Add:    map[string]string{"internal/assay_wasip1.go": source("antithesis/assay_wasip1.go")},
}

// enableAssertions enables the Antithesis SDK if a main module requires it.
func (e *goEnv) enableAssertions(p *Program) {
	if gosdk.Required(cmp.Or(e.pinned.GoMod, e.GOMOD), e.GOWORK) != "" {
		p.Tags = gosdk.Enable(p.Tags)
	}
}
