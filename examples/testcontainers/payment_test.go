//go:build chaos

package testcontainers_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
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
			pool, err := pgxpool.New(ctx, "postgres://postgres@"+app.Addr+"?sslmode=disable&pool_max_conns=1")
			require.NoError(t, err)
			defer pool.Close()
			_, err = pool.Exec(ctx, "drop table if exists payments; create table payments (id int)")
			require.NoError(t, err)
			heal := app.Inject("link:reset:100%:replies")
			_, err = pool.Exec(ctx, pay)
			require.Error(t, err)
			heal()
			_, err = pool.Exec(ctx, pay)
			require.NoError(t, err)
			paid, err := pool.Exec(ctx, "select from payments")
			require.NoError(t, err)
			require.EqualValues(t, want, paid.RowsAffected())
		})
	}
}
