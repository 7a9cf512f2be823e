//go:build !wasip1

package format

import (
	"github.com/assay-chaos/assay/harness/driver/exec"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/mysql"
	"github.com/assay-chaos/assay/harness/driver/postgres"
	"github.com/assay-chaos/assay/harness/driver/redis"
)

// Driver holds the options of exactly one driver.
type Driver struct {
	// PostgreSQL, and databases that speak its protocol.
	Postgres *postgres.Driver `yaml:"postgres" json:",omitempty"`
	// MySQL, MariaDB, and databases that speak their protocol.
	MySQL *mysql.Driver `yaml:"mysql" json:",omitempty"`
	// Redis: standalone, with replicas, or with Sentinel.
	Redis *redis.Driver `yaml:"redis" json:",omitempty"`
	// A key-value store with an HTTP API.
	HTTP *http.Driver `yaml:"http" json:",omitempty"`
	// A client program in any language.
	Exec *exec.Driver `yaml:"exec" json:",omitempty"`

	Line int `yaml:"-" json:"-"`
}
