// Package roles tests the runner, the faults and the campaigns end to end on a simulated store that
// has the shape of a real database: roles, states, a setup step, operator actions and an upgrade.
package roles
