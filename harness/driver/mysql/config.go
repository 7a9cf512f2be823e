package mysql

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	gomysql "github.com/go-sql-driver/mysql"

	"github.com/assay-chaos/assay/harness/driver/internal/sqlclient"
)

// reserved lists the parameters on which the meaning of results depends, or that would let a server
// read local files. They are in lower case.
var reserved = []string{"allowallfiles", "autocommit", "clientfoundrows", "interpolateparams", "multistatements", "parsetime", "rejectreadonly", "strict"}

var paramName = regexp.MustCompile(`^[\w.]+$`)

// config returns the configuration for a server.
func config(o sqlclient.Options, addr, database string) (*gomysql.Config, error) {
	// Without autocommit, a read would start a transaction and later reads would see its snapshot.
	params := []string{"autocommit=1"}
	for _, name := range slices.Sorted(maps.Keys(o.Params)) {
		switch value := o.Params[name]; {
		case name == "ssl-ca" || name == "ssl-cert" || name == "ssl-key":
		case !paramName.MatchString(name):
			return nil, fmt.Errorf("params: %q is not a parameter name", name)
		case slices.Contains(reserved, strings.ToLower(name)):
			return nil, fmt.Errorf("params: %s cannot be changed", name)
		case name == "charset": // the library does not unescape it
			params = append(params, name+"="+strings.ReplaceAll(url.QueryEscape(value), "%2C", ","))
		default:
			params = append(params, name+"="+url.QueryEscape(value))
		}
	}
	cfg, err := gomysql.ParseDSN("tcp(" + addr + ")/?" + strings.Join(params, "&"))
	if err == nil {
		err = loadCertificates(cfg, o.Params["ssl-ca"], o.Params["ssl-cert"], o.Params["ssl-key"])
	}
	if err != nil {
		return nil, fmt.Errorf("params: %w", err)
	}
	cfg.User, cfg.Passwd, cfg.DBName = o.User, o.Password, database
	cfg.ClientFoundRows = true // a swap of a value for itself changes no row, but succeeds
	cfg.MultiStatements = true
	cfg.Logger = &gomysql.NopLogger{}
	return cfg, nil
}

// loadCertificates enables TLS with the given files, if there are any.
func loadCertificates(cfg *gomysql.Config, ca, cert, key string) error {
	if ca+cert+key == "" {
		return nil
	}
	if cfg.TLS == nil {
		cfg.TLS = new(tls.Config)
	}
	if ca != "" {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return fmt.Errorf("ssl-ca: %w", err)
		}
		if cfg.TLS.RootCAs = x509.NewCertPool(); !cfg.TLS.RootCAs.AppendCertsFromPEM(pem) {
			return fmt.Errorf("ssl-ca: %s contains no certificate", ca)
		}
	}
	if (cert == "") != (key == "") {
		return errors.New("ssl-cert and ssl-key must be given together")
	}
	if cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return fmt.Errorf("ssl-cert and ssl-key: %w", err)
		}
		cfg.TLS.Certificates = []tls.Certificate{pair}
	}
	return nil
}
