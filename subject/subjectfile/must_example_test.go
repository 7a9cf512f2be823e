package subjectfile_test

import (
	"testing"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func ExampleMust() {
	// The body of a test function:
	_ = func(t *testing.T) {
		store := subjectfile.Must(t, "assay.yaml")
		assay.Test(t, store, "register", assay.Nemesis("partition,kill"))
	}
}
