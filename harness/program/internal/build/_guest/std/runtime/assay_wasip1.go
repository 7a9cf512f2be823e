package runtime

// busy counts the turns that goroutines have had since the process last had nothing to do.
var busy struct{ since, turns int64 }

// pollWhileBusy is called before each turn. The scheduler looks at descriptors only when no
// goroutine is ready, and leaves the rest to a thread that is not there. Some time passes too, about
// what the turns would take, or a second of waiting with Gosched would need billions of them.
func pollWhileBusy() {
	const turns, nanoseconds = 1000, 1e6
	if idle := sched.lastpoll.Load(); idle != busy.since {
		busy.since, busy.turns = idle, 0
	}
	if busy.turns++; busy.turns%turns == 0 && netpollinited() {
		ready, delta := netpoll(nanoseconds)
		injectglist(&ready)
		netpollAdjustWaiters(delta)
	}
}
