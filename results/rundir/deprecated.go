package rundir

import (
	"bytes"
	"encoding/json"

	"github.com/assay-chaos/assay/harness/history"
)

// Cut is the set of links that one fault cuts.
//
// Deprecated: Use the field Partition of the faults in the history.
type Cut struct {
	Detail string         `json:"detail"` // of the fault in the history
	Links  []history.Link `json:"links"`
}

// Synced returns t with the deprecated fields Nemesis and Profile equal to their
// counterparts in Plan. A deprecated field wins only if it was assigned after
// the last synchronization. Every Test that assay returns is synchronized.
//
// The fields exist because a composite literal cannot name a promoted field.
func (t Test) Synced() Test {
	if t.Nemesis != t.synced.nemesis {
		t.Plan.Nemesis = t.Nemesis
	}
	if t.Profile != t.synced.profile {
		t.Setting = t.Profile
	}
	t.Nemesis, t.Profile = t.Plan.Nemesis, t.Setting
	t.synced.nemesis, t.synced.profile = t.Nemesis, t.Profile
	return t
}

// plainTest is Test without its JSON methods.
type plainTest Test

// MarshalJSON encodes t after synchronizing it.
func (t Test) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false) // The calling encoder escapes if it is configured to.
	err := e.Encode(plainTest(t.Synced()))
	return b.Bytes(), err
}

// UnmarshalJSON decodes t and synchronizes it.
func (t *Test) UnmarshalJSON(data []byte) error {
	*t = t.Synced()
	err := json.Unmarshal(data, (*plainTest)(t))
	*t = t.Synced()
	return err
}
