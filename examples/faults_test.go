//go:build chaos && nightly

package examples

import (
	"testing"

	"github.com/assay-chaos/assay/internal/dev/suites/faulttest"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestEveryFaultOnRedis(t *testing.T) {
	faulttest.Every(t, subjectfile.Must(t, "redis/replicas.yaml"), "default", experiment.Docker, faulttest.Members)
}
