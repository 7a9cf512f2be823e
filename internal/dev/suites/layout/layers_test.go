package layout

const (
	module = "github.com/assay-chaos/assay"
	root   = "../../../.."
)
