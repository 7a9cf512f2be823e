package format

import (
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
)

// Driver has only the drivers that work in the program world.
type Driver struct {
	Redis *redis.Driver `yaml:"redis"`
	HTTP  *http.Driver  `yaml:"http"`

	Line int `yaml:"-" json:"-"`
}
