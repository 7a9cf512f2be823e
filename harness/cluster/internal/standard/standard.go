// Package standard passes the description of a cluster to the program that runs its clients.
package standard

import (
	"encoding/json"
	"os"

	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
)

const variable = "ASSAY_CLUSTER"

// View is what the clients need of a cluster.Spec. It has one of the drivers.
type View struct {
	Name  string
	Roles []Role
	HTTP  *http.Driver
	Redis *redis.Driver
}

// Role is what the clients need of a cluster.Role.
type Role struct {
	Name, Hostname    string
	Count             int
	Scales, NoClients bool
	Ports             []int
	Aliases           []string
}

// Env returns the environment variable that [FromEnv] reads, as name=value.
func (v *View) Env() string {
	text, _ := json.Marshal(v) // all fields are plain data
	return variable + "=" + string(text)
}

// FromEnv returns the view that this process was started with.
func FromEnv() (v View, err error) {
	err = json.Unmarshal([]byte(os.Getenv(variable)), &v)
	return v, err
}
