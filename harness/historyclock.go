package harness

// A HistoryClock is a World that needs to convert between its own clock and the history's.
type HistoryClock interface {
	World
	// StartHistory is called by [Run] with the world's time at the history's time 0.
	StartHistory(at int64)
}
