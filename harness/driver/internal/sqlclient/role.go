package sqlclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

// checkRole returns an error unless the node accepts writes, if the server does not enforce that.
// The connection is then closed, which rolls back an open transaction.
func (s *session) checkRole(ctx context.Context) error {
	if !s.dialect.RoleUnenforced {
		return nil
	}
	if s.conn == nil {
		return errClosed
	}
	is, err := s.isPrimary(ctx, s.conn)
	switch {
	case is:
		return nil
	case err != nil && s.dialect.Classify(err).usable(): // Galera reports a conflict at the next statement
		return err
	case err == nil && s.toPrimary:
		err = fmt.Errorf("n%d was demoted: %w", s.node, errReplica)
	case err == nil:
		err = fmt.Errorf("%w: to send changes to the primary, set the driver's writes to primary", errReplica)
	}
	s.close()
	return err
}

// checkStillPrimary is checkRole for a session that follows the primary. Others may use a replica.
func (s *session) checkStillPrimary(ctx context.Context) error {
	if !s.toPrimary {
		return nil
	}
	return s.checkRole(ctx)
}

// commitChange is sendCommitting for a change, which a replica must not commit.
func (s *session) commitChange(ctx context.Context, st statement, values ...string) (Result, error) {
	if err := s.checkRole(ctx); err != nil {
		return Result{}, harness.Definite(err)
	}
	r, err := s.sendCommitting(ctx, st, values...)
	// The check and the commit are not atomic. Only a demotion withdraws the acknowledgement: a
	// commit must survive a crash that follows it.
	if err == nil && errors.Is(s.checkStillPrimary(ctx), errReplica) {
		return r, fmt.Errorf("n%d committed the change, but may already have been a replica", s.node)
	}
	return r, err
}
