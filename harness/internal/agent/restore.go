package agent

import (
	"cmp"
	"errors"
	"net/http"
	"net/netip"
	"slices"
)

// A run reserves each container that it adopts with an empty volume. That volume is also the record from which any
// [Sweep] restores the container.
const (
	// LabelAdopted on such a volume is the container's ID, and LabelAddr its IP address.
	LabelAdopted = "assay.adopted"
	LabelAddr    = "assay.addr"
	// LabelUndoes marks an agent that must undo its faults before it is removed, because the nodes outlive the run.
	LabelUndoes = "assay.undoes"
)

// EnvAdopted is set for a link agent whose network namespace outlives the run.
const EnvAdopted = "ASSAY_ADOPTED"

// EnvNodes lists the addresses of adopted nodes, separated by spaces. The other containers of their network are
// clients.
const EnvNodes = "ASSAY_NODES"

type listedVolume struct {
	Name   string
	Labels map[string]string
}

// restoreAdopted resumes or starts the containers that the volumes reserve. Docker assigns the lowest free address,
// so they start in the order of their addresses.
func (s sweeper) restoreAdopted(volumes []listedVolume) (err error) {
	addr := func(v listedVolume) netip.Addr {
		parsed, _ := netip.ParseAddr(v.Labels[LabelAddr]) // it may have none
		return parsed
	}
	slices.SortFunc(volumes, func(a, b listedVolume) int {
		return cmp.Or(addr(a).Compare(addr(b)), cmp.Compare(a.Name, b.Name))
	})
	for _, v := range volumes {
		if id := v.Labels[LabelAdopted]; id != "" {
			err = errors.Join(err, s.restore(id))
		}
	}
	return err
}

func (s sweeper) restore(id string) error {
	var found []listed
	if err := s.listWhere("/containers/json?all=1&", "id", id, &found); err != nil {
		return err
	}
	if len(found) == 0 { // its owner has removed it
		return nil
	}
	switch found[0].State {
	case "paused":
		return s.call(http.MethodPost, "/containers/"+id+"/unpause")
	case "exited":
		return s.call(http.MethodPost, "/containers/"+id+"/start")
	}
	return nil
}
