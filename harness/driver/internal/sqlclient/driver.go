package sqlclient

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// Driver implements the methods of postgres.Driver and mysql.Driver.
type Driver struct {
	dialect *Dialect
	options Options
	sql     statements
	dial    Dial
	// invalid is the error of the options, which every method returns.
	invalid error
}

// New returns the driver for a dialect and options.
func New(dialect *Dialect, o Options) *Driver {
	d := &Driver{dialect: dialect}
	var err error
	if d.options, err = o.complete(dialect.Defaults); err == nil {
		err = d.sql.parse(dialect.Syntax, o.SQL, dialect.Defaults.SQL)
	}
	if err == nil {
		d.dial, err = dialect.Dialer(d.options)
	}
	if err != nil {
		d.invalid = fmt.Errorf("driver %s: %w", dialect.Name, err)
	}
	return d
}

// native lists the workloads that the database performs in one statement. A loop of reads and swaps
// would test compare-and-set instead.
var native = []string{"set", "counter", "append"}

var supported = append([]string{"txn-append", "txn-wr", "txn-mixed", "txn-bank", "long-fork", "write-skew"}, kvdriver.Workloads(true, false)...)

// Describe implements [driver.Driver].
func (d *Driver) Describe() (driver.Info, error) {
	if d.invalid != nil {
		return driver.Info{}, d.invalid
	}
	o := &d.options
	name := d.dialect.Name + ", " + o.Isolation
	if o.ReadIsolation != o.Isolation {
		name += ", reads at " + o.ReadIsolation
	}
	if d.readsOnReplicas() {
		name += ", reads on replicas"
	}
	if o.Autocommit {
		name += ", autocommit"
	}
	return driver.Info{
		Name: name, Port: d.dialect.Port,
		Workloads: slices.Clone(supported), Native: slices.Clone(native),
		CAS: true, Deletes: true, Inspects: true, Leads: o.Writes == primary, ClientsFailOver: o.Writes == primary,
		OptionalDeletes: o.SQL.Delete == "",

		Names:   []string{o.User, o.Database},
		Secrets: slices.DeleteFunc([]string{o.Password, o.Params["sslpassword"]}, func(s string) bool { return s == "" }),
	}, nil
}

func (d *Driver) readsOnReplicas() bool {
	return d.options.Reads == ownNode && d.options.Writes == primary
}

// Ready implements [driver.Driver].
func (d *Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	conn, err := d.connectAny(ctx, c, node)
	if err != nil && d.dialect.Classify(err) == Denied {
		return kvdriver.Permanent(fmt.Errorf("%w: check the driver's user and password, and that the server accepts them from other hosts", err))
	} else if err != nil {
		return err
	}
	defer conn.Close()
	return d.dialect.Ready(ctx, conn)
}

// Leader implements [driver.Leader].
func (d *Driver) Leader(ctx context.Context, c driver.Cluster, node int) (int, error) {
	conn, err := d.connectAny(ctx, c, node)
	if err != nil {
		return -1, err
	}
	defer conn.Close()
	if is, err := d.isPrimary(ctx, conn); err != nil {
		return -1, err
	} else if is {
		return node, nil
	}
	queries := d.dialect.Upstream
	if given := d.options.SQL.Upstream; given != "" {
		queries = []string{given}
	}
	var r Result
	for _, query := range queries {
		if r, err = conn.Query(ctx, query); err == nil {
			break
		}
	}
	if err != nil || len(r.Rows) == 0 || len(r.Rows[0]) == 0 {
		return -1, err
	}
	column := slices.IndexFunc(r.Columns, func(name string) bool { return slices.Contains(d.dialect.UpstreamColumns, name) })
	if host := r.Rows[0][max(column, 0)]; host != nil && *host != "" {
		return c.Find(*host), nil
	}
	return -1, nil
}

// Query implements [driver.Querier].
func (d *Driver) Query(ctx context.Context, c driver.Cluster, node int, request string) (string, error) {
	conn, err := d.connectAny(ctx, c, node)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := d.runSession(ctx, conn); err != nil {
		return "", err
	}
	r, err := conn.Query(ctx, request)
	return r.text("\t"), err
}

// text returns a line for each row.
func (r Result) text(separator string) string {
	lines := make([]string, len(r.Rows))
	for i, row := range r.Rows {
		cells := slices.Repeat([]string{"NULL"}, len(row))
		for j, cell := range row {
			if cell != nil {
				cells[j] = *cell
			}
		}
		lines[i] = strings.Join(cells, separator)
	}
	return strings.Join(lines, "\n")
}

// Version implements [driver.Versioned]. The settings are those of a client's session.
func (d *Driver) Version(ctx context.Context, c driver.Cluster, node int) (string, error) {
	conn, err := d.connectAny(ctx, c, node)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	version, err := conn.Query(ctx, "SELECT version()")
	if err != nil {
		return "", err
	}
	// A standby rejects queries at the level serializable, so the level comes from the options.
	if err := d.configure(ctx, conn, ""); err != nil {
		return "", err
	}
	text := version.first() + "\nisolation = " + d.options.Isolation
	settings, err := conn.Query(ctx, d.dialect.Settings)
	if err != nil {
		return text + "\nthe settings could not be read: " + err.Error(), nil
	}
	return strings.TrimSpace(text + "\n" + settings.text(" = ")), nil
}

// Inspect implements [driver.Driver].
func (d *Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	conn, err := d.connect(ctx, c, node)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := d.runSession(ctx, conn); err != nil {
		return nil, err
	}
	r, err := conn.Query(ctx, d.sql.scan.sql)
	if err != nil {
		return nil, fmt.Errorf("sql.scan: %w", err)
	}
	cells := map[string][]*string{}
	for _, row := range r.Rows {
		if len(row) != 2 {
			return nil, fmt.Errorf("sql.scan must select a key and a value, but it selects %d columns", len(row))
		}
		if row[0] != nil {
			cells[*row[0]] = append(cells[*row[0]], row[1])
		}
	}
	replicas := make([]harness.Replica, len(keys))
	for i, key := range keys {
		replylog.NoteStored(ctx, valueOf(cells[key]))
		kv.HeldFor(&replicas[i], key, valueOf(cells[key]))
	}
	return replicas, nil
}

// valueOf returns the value of a key as package kv encodes it, given the value of each of its rows.
// Duplicate rows and the empty string become a text that decodes to garbage.
func valueOf(cells []*string) string {
	switch {
	case len(cells) > 1:
		return fmt.Sprintf("(%d rows)", len(cells))
	case len(cells) == 0 || cells[0] == nil:
		return ""
	}
	text := *cells[0]
	switch {
	case text == "":
		return kv.EmptyValue
	case text[0] == '{' && text[len(text)-1] == '}':
		return "[" + text[1:len(text)-1] + "]"
	}
	return text
}
