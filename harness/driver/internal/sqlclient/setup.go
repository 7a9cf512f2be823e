package sqlclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

// Setup implements [driver.Driver].
func (d *Driver) Setup(ctx context.Context, c driver.Cluster) error {
	serving := c.Serving()
	if d.invalid != nil {
		return d.invalid
	} else if len(serving) == 0 {
		return errors.New("no node serves clients")
	}
	// The other nodes may not have received a user that a setup step has just created.
	if err := d.Ready(ctx, c, serving[0]); errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	var admin Conn
	var node int
	if err := await(ctx, func() (err error) {
		admin, node, err = d.findPrimary(ctx, c, serving[0], d.connectAny)
		return err
	}); err != nil {
		return err
	}
	defer admin.Close()
	err := d.createSchema(ctx, c, node)
	if err != nil && d.dialect.Classify(err) == NoDatabase {
		if _, err = admin.Exec(ctx, d.dialect.CreateDatabase(d.options.Database)); err == nil {
			err = d.createSchema(ctx, c, node)
		}
	}
	if err != nil {
		return fmt.Errorf("setting up database %s on node %d: %w", d.options.Database, node, err)
	}
	for _, level := range []string{d.options.Isolation, d.options.ReadIsolation} {
		if err := d.isolate(ctx, admin, level); errors.Is(err, errors.ErrUnsupported) {
			return err
		}
	}
	for _, replica := range serving {
		if err := await(ctx, func() error { _, err := d.Inspect(ctx, c, replica, nil); return err }); err != nil {
			return fmt.Errorf("the schema was created on node %d, but did not reach node %d: %w", node, replica, err)
		}
	}
	return nil
}

// createSchema runs the schema statements, and has the server check the overridden ones, so that a
// mistake in them ends the run instead of failing every operation.
func (d *Driver) createSchema(ctx context.Context, c driver.Cluster, node int) error {
	conn, err := d.connect(ctx, c, node)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := d.runSession(ctx, conn); err != nil {
		return err
	}
	for i, sql := range d.options.SQL.Schema {
		if _, err := conn.Query(ctx, sql); err != nil {
			return fmt.Errorf("sql.schema, statement %d: %w", i+1, err)
		}
	}
	for _, s := range d.sql.overridden {
		if err := conn.Prepare(ctx, s.sql); err != nil {
			return fmt.Errorf("sql.%s: %w", s.name, err)
		}
	}
	if _, err := conn.Query(ctx, d.sql.scan.sql); err != nil {
		return fmt.Errorf("sql.scan: %w", err)
	}
	return nil
}

// await calls try until it succeeds. If ctx ends first, it returns the last error that the end of
// ctx did not cause.
func await(ctx context.Context, try func() error) error {
	var last error
	for {
		err := try()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if !ctxwait.Sleep(ctx, 50*time.Millisecond) {
			return last
		}
	}
}
