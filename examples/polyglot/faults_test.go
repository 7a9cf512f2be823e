//go:build chaos && nightly

package main

import (
	"testing"

	"github.com/assay-chaos/assay/internal/dev/suites/faulttest"
	"github.com/assay-chaos/assay/results/experiment"
)

func TestEveryFaultOnRedis(t *testing.T) {
	faulttest.Every(t, redisSubject, "always", experiment.Docker, faulttest.Members)
}

func TestEveryFaultOnJava(t *testing.T) {
	faulttest.Every(t, javaSubject, "write-all", experiment.Docker, faulttest.Members)
}
