//go:build !wasip1

package format

import (
	"github.com/assay-chaos/assay/harness/driver/exec"
	"github.com/assay-chaos/assay/harness/driver/mysql"
	"github.com/assay-chaos/assay/harness/driver/postgres"
)

// Driver holds the options of exactly one driver. A field here or in portableDrivers registers a driver.
type Driver struct {
	// PostgreSQL, and databases that speak its protocol.
	Postgres *postgres.Driver `yaml:"postgres" json:",omitempty"`
	// MySQL, MariaDB, and databases that speak their protocol.
	MySQL *mysql.Driver `yaml:"mysql" json:",omitempty"`

	portableDrivers

	// A client program in any language.
	Exec *exec.Driver `yaml:"exec" json:",omitempty"`

	Numbers []NumberTemplate `yaml:"-" json:"-"`
	Line    int              `yaml:"-" json:"-"`
}
