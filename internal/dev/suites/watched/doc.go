// Package watched tests log patterns, invariants and the hits of disk faults from a setting to its
// reports, in every kind of series.
package watched
