package machine

import "time"

// Host calls about the process itself: arguments, time, random numbers, and waiting.

// putStrings writes strings that end with a zero byte, and a pointer to each.
func putStrings(p *process, m memory, list []string, ptrs, buf uint64) errno {
	for i, s := range list {
		p.c.trail.addBytes([]byte(s))
		m.putUint32(ptrs+4*uint64(i), uint32(buf))
		buf += uint64(copy(m[buf:], s))
		m[buf] = 0
		buf++
	}
	return success
}

// putSizes writes how many strings there are, and how many bytes they take.
func putSizes(m memory, list []string, n, size uint64) errno {
	total := 0
	for _, s := range list {
		total += len(s) + 1
	}
	m.putUint32(n, uint32(len(list)))
	m.putUint32(size, uint32(total))
	return success
}

func argsSizes(p *process, m memory, a []uint64) errno    { return putSizes(m, p.args, a[0], a[1]) }
func argsGet(p *process, m memory, a []uint64) errno      { return putStrings(p, m, p.args, a[0], a[1]) }
func environSizes(p *process, m memory, a []uint64) errno { return putSizes(m, p.env, a[0], a[1]) }
func environGet(p *process, m memory, a []uint64) errno   { return putStrings(p, m, p.env, a[0], a[1]) }

// realtime is the number of the wall clock; the others are the monotonic one.
const realtime = 0

// uptime is added to the monotonic clock for programs: Go takes 0 for no time.
const uptime = int64(time.Second)

// monotonic is what the machine's monotonic clock shows at the time of the process.
func (p *process) monotonic() int64 { return p.m.clocks.Monotonic(p.now) }

func clockTime(p *process, m memory, a []uint64) errno {
	if a[0] != realtime {
		reading := p.monotonic()
		p.m.felt.MonotonicAt, p.m.felt.MonotonicLead = p.now, time.Duration(reading-p.now)
		p.c.trail.add(uint64(reading))
		m.putUint64(a[2], uint64(uptime+reading))
		return success
	}
	wall := p.m.wall(p.now)
	p.m.felt.ClockReads++
	p.m.felt.ClockOffset = time.Duration(wall - p.c.cfg.Epoch.UnixNano() - p.now)
	// Machines that start together execute the same calls at the same times. Programs that seed a random
	// generator with the time would then choose equal timeouts, and might never elect a leader.
	wall += int64(p.m.index)
	p.c.trail.add(uint64(wall))
	m.putUint64(a[2], uint64(wall))
	return success
}

func randomGet(p *process, m memory, a []uint64) errno {
	b := m.bytes(a[0], a[1])
	_, _ = p.rand.Read(b) // never fails
	p.c.trail.addBytes(b)
	return success
}

// subscription is one thing that poll waits for, as it lies in memory.
type subscription memory

const (
	subscriptionSize = 48
	eventSize        = 32

	onClock = 0
	onRead  = 1
	onWrite = 2
)

func (s subscription) kind() uint8 { return s[8] }

// deadline is the time of a clock's subscription, on the monotonic clock.
func (s subscription) deadline(p *process) int64 {
	const far = 1 << 61 // beyond it nothing happens, and sums do not overflow
	t := int64(min(memory(s).uint64(24), 2*far))
	switch absolute, clock := memory(s).uint16(40)&1 != 0, memory(s).uint32(16); {
	case !absolute:
		t += p.monotonic()
	case clock == realtime:
		t += p.monotonic() - p.m.wall(p.now)
	default:
		t -= uptime
	}
	if t > far {
		return never
	}
	return t
}

// poll is poll_oneoff(in, out, n, events), where a process waits. All its goroutines do.
func poll(p *process, m memory, a []uint64) errno {
	subs, events, n := a[0], a[1], a[2]
	deadline := int64(never)
	for i := range n {
		if s := subscription(m.bytes(subs+i*subscriptionSize, subscriptionSize)); s.kind() == onClock {
			deadline = min(deadline, s.deadline(p))
		}
	}
	for {
		until := p.m.clocks.When(deadline) // the clock may have been set meanwhile
		found := uint32(0)
		for i := range n {
			s := subscription(m.bytes(subs+i*subscriptionSize, subscriptionSize))
			if !s.due(p, until) {
				continue
			}
			e := memory(m.bytes(events+uint64(found)*eventSize, eventSize))
			clear(e)
			copy(e, s[:8]) // what the program knows it by
			e[10] = s.kind()
			p.c.trail.add(i)
			found++
		}
		if found > 0 {
			m.putUint32(a[3], found)
			return success
		}
		p.wait(until, true)
	}
}

// due reports whether it has happened.
func (s subscription) due(p *process, until int64) bool {
	if s.kind() == onClock {
		return p.now >= until
	}
	f := p.file(uint64(memory(s).uint32(16)))
	return f == nil || f.ready(s.kind() == onWrite)
}
