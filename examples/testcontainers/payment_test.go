//go:build chaos

package testcontainers_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/subject/adopt"
)

// A payment is committed, and its reply is lost. A blind retry pays twice.
func TestRetriedPayment(t *testing.T) {
	t.Parallel()
	db := adopt.Subject(t, adopt.Config{Port: 5432}, startPostgres(t))
	for pay, want := range map[string]int{
		"insert into payments values (7)": 2, // faulty
		"insert into payments select 7 where not exists (select from payments where id = 7)": 1,
	} {
		assay.Script(t, db, func(c *assay.Cluster) {
			app, ctx := c.Client(0, 5432), t.Context()
			conn := dialPostgres(t, app.Addr) // A pool might ping first, and lose that reply instead.
			_, err := conn.Exec(ctx, "drop table if exists payments; create table payments (id int)")
			require.NoError(t, err)
			heal := app.Inject("link:reset:100%:replies")
			_, err = conn.Exec(ctx, pay)
			require.Error(t, err)
			heal()
			conn = dialPostgres(t, app.Addr)
			_, err = conn.Exec(ctx, pay)
			require.NoError(t, err)
			paid, err := conn.Exec(ctx, "select from payments")
			require.NoError(t, err)
			require.EqualValues(t, want, paid.RowsAffected())
		})
	}
}
