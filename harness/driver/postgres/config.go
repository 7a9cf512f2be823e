package postgres

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// neutral has a value for each connection parameter that pgconn would otherwise take from the
// environment or the home directory.
var neutral = map[string]string{
	"passfile": "", "connect_timeout": "0", "target_session_attrs": "any",
	"sslmode": "disable", "sslcert": "", "sslkey": "", "sslpassword": "", "sslrootcert": "",
	"sslcertmode": "allow", "sslsni": "1", "sslnegotiation": "postgres",
	"min_protocol_version": "", "max_protocol_version": "", "channel_binding": "prefer", "require_auth": "",
}

// reserved lists the parameters that the cluster or another option determines.
var reserved = []string{"host", "hostaddr", "port", "user", "password", "dbname", "database", "passfile", "service", "servicefile"}

var paramName = regexp.MustCompile(`^[\w.]+$`)

// config returns the configuration for a server, from the options alone.
func config(o sqlclient.Options, host, port, database string) (*pgconn.Config, error) {
	settings := maps.Clone(neutral)
	for name, value := range o.Params {
		if !paramName.MatchString(name) {
			return nil, fmt.Errorf("params: %q is not a parameter name", name)
		}
		if slices.Contains(reserved, name) {
			return nil, fmt.Errorf("params: %s is not allowed: addresses come from the cluster, and credentials from the options user, password and database", name)
		}
		settings[name] = value
	}
	settings["host"], settings["port"], settings["user"], settings["dbname"] = host, port, o.User, database
	if os.Getenv("PGSERVICE") != "" { // pgconn can be given another service, but not none
		file, err := emptyService("assay")
		if err != nil {
			return nil, fmt.Errorf("overriding PGSERVICE: %w", err)
		}
		defer os.Remove(file)
		settings["service"], settings["servicefile"] = "assay", file
	}
	var text strings.Builder
	quote := strings.NewReplacer(`\`, `\\`, `'`, `\'`)
	for name, value := range settings {
		fmt.Fprintf(&text, "%s='%s' ", name, quote.Replace(value))
	}
	cfg, err := pgconn.ParseConfig(text.String())
	if parse := (*pgconn.ParseConfigError)(nil); errors.As(err, &parse) {
		parse.ConnString = "" // it may contain sslpassword
		return nil, fmt.Errorf("params: %s", strings.TrimPrefix(parse.Error(), "cannot parse ``: "))
	} else if err != nil {
		return nil, fmt.Errorf("params: %w", err)
	}
	cfg.Password = o.Password
	maps.DeleteFunc(cfg.RuntimeParams, func(name, _ string) bool { _, given := o.Params[name]; return !given })
	return cfg, nil
}

// emptyService writes a temporary service file that defines a service without parameters.
func emptyService(name string) (path string, err error) {
	f, err := os.CreateTemp("", "assay-pgservice-")
	if err != nil {
		return "", err
	}
	_, err = fmt.Fprintf(f, "[%s]\n", name)
	if err = errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return f.Name(), nil
}
