package hunt

// A slot is a kind of run in a hunt of programs.
type slot int

const (
	openingSlot  slot = iota // the first run of a scenario that the user or the verdict needs
	aimedSlot                // a run of package planner
	scenarioSlot             // the next scenario of the rotation
	randomSlot               // a sparse run, for the bugs that a dense one would hide
)

// randomPeriod is the interval of random runs among those of the rotation.
const randomPeriod = 12

// A sequence orders the runs of a hunt of programs. The user's scenarios come first. The other required scenarios
// then take every second place, so that a short hunt gets a verdict. The remaining places go to the rotation,
// which the aimed runs interrupt after some of them.
type sequence struct {
	own, required, aimedAfter int
	aimed                     func() int // counts those runs, which takes probes
	rotates                   bool       // some scenario applies
}

func (h *hunter) sequence() sequence {
	return sequence{
		own: h.own, required: len(h.opening) - h.own, rotates: h.rotation != nil,
		aimedAfter: h.aimedAfter(), aimed: func() int { return len(h.aimed()) },
	}
}

// at returns the slot of a run, and how many earlier runs have that slot.
func (q sequence) at(number int) (s slot, turn int) {
	if number < q.own {
		return openingSlot, number
	}
	place := number - q.own
	if place%2 == 0 && place/2 < q.required {
		return openingSlot, q.own + place/2
	}
	place -= min(place/2+1, q.required)
	if turn := place - q.aimedAfter; turn >= 0 {
		if turn < q.aimed() {
			return aimedSlot, turn
		}
		place -= q.aimed()
	}
	switch {
	case !q.rotates:
		return randomSlot, place
	case place%randomPeriod == randomPeriod-1:
		return randomSlot, place / randomPeriod
	}
	return scenarioSlot, place - place/randomPeriod
}
