//go:build assay_embed

package prebuilt

import "embed"

// The pattern also matches the directory's README, because go mod vendor refuses a pattern that
// matches nothing, whatever the build tags are.
//
//go:embed programs
var embedded embed.FS

func init() { files = embedded }
