package format

import (
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
)

// portableDrivers are the drivers that also work in the program world, whose clients are built for wasip1.
type portableDrivers struct {
	// Redis: standalone, with replicas, with Sentinel, or as a Redis Cluster.
	Redis *redis.Driver `yaml:"redis" json:",omitempty"`
	// A key-value store with an HTTP API.
	HTTP *http.Driver `yaml:"http" json:",omitempty"`

	grpcDriver
}
