package node

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"google.golang.org/grpc/status"

	"github.com/assay-chaos/assay/store/httpapi"
	"github.com/assay-chaos/assay/store/replica"
)

// maxChange bounds the body of a change of the members, in bytes.
const maxChange = 64 << 10

// serveMembers tells who belongs to the cluster, and changes it.
func (n *Node) serveMembers(w http.ResponseWriter, r *http.Request) {
	switch r.Method {
	case http.MethodGet:
		n.tellMembers(w)
	case http.MethodPost:
		n.changeMembers(w, r)
	default:
		w.Header().Set("Allow", "GET, POST")
		refuse(w, httpapi.CodeMethod, r.Method+` is not allowed for members: use GET, or POST {"add": [{"id": 3, "addr": "host:port"}], "remove": [1]}`)
	}
}

func (n *Node) tellMembers(w http.ResponseWriter) {
	var view replica.View
	var members []replica.MemberStatus
	a := httpapi.Members{Node: uint32(n.cfg.ID)}
	if !n.loop.look(func(core *replica.Replica) {
		view, members, a.Member = core.View(), core.Members(), core.Member()
	}) {
		refuse(w, httpapi.CodeStopping, errStopping.Error())
		return
	}
	a.Epoch, a.Changing = view.Epoch, view.Before != nil
	if n.cfg.Gossip == 0 { // nobody gossips, so nothing is known of them
		for _, m := range view.Members {
			a.Members = append(a.Members, httpapi.Member{ID: uint32(m.ID), Addr: m.Addr, State: httpapi.MemberStays})
		}
	}
	for _, m := range members {
		alive := m.Alive
		one := httpapi.Member{ID: uint32(m.ID), Addr: m.Addr, State: httpapi.MemberStays, Alive: &alive}
		switch {
		case m.Leaving:
			one.State = httpapi.MemberLeaves
		case m.Joining:
			one.State = httpapi.MemberJoins
		}
		if a.Changing && !m.Joining {
			moved := m.Moved
			one.Moved = &moved
		}
		a.Members = append(a.Members, one)
	}
	writeJSON(w, http.StatusOK, a)
}

func (n *Node) changeMembers(w http.ResponseWriter, r *http.Request) {
	if !n.enter(w) {
		return
	}
	defer n.budget.leave()
	body, ok := readBody(w, r, maxChange)
	if !ok {
		return
	}
	change, err := parseChange(body)
	if err != nil {
		refuse(w, httpapi.CodeInvalid, err.Error())
		return
	}
	if err := n.meet(r.Context(), change.Add); err != nil {
		refuse(w, httpapi.CodeInvalid, err.Error())
		return
	}
	n.ask(w, replica.Request{Op: replica.Reconfigure, Change: change})
}

// meetTimeout is how long a node that is to be added may take to answer.
const meetTimeout = 5 * time.Second

// meet talks to the nodes that are to be added. One that is not there, or would not be
// talked to later, would be a member whom nobody can reach.
func (n *Node) meet(ctx context.Context, add []replica.Member) error {
	var view replica.View
	if !n.loop.look(func(core *replica.Replica) { view = core.View() }) {
		return nil // the node is shutting down, as it says to the change
	}
	ctx, cancel := context.WithTimeout(ctx, meetTimeout)
	defer cancel()
	for _, m := range add {
		known := slices.ContainsFunc(view.Members, func(o replica.Member) bool { return o.ID == m.ID })
		if known || m.ID >= replica.MaxNodes || view.Epoch == 0 {
			continue // the core says what is wrong, if anything is
		}
		p, err := newPeer(&n.cfg, int(m.ID), m.Addr, n.members.who, n.log)
		if err != nil {
			return err
		}
		err = p.meet(ctx)
		p.end()
		if err != nil {
			return fmt.Errorf("node %d cannot be added: contacting %s from node %d failed: %s; start it there with --join, or use the address at which the other nodes reach it", m.ID, m.Addr, n.cfg.ID, status.Convert(err).Message())
		}
	}
	return nil
}

// parseChange reads the body of a change.
func parseChange(body []byte) (*replica.Change, error) {
	var c httpapi.Change
	if err := decodeStrictly(body, &c); err != nil {
		return nil, fmt.Errorf(`the body is not {"add": [{"id": 3, "addr": "host:port"}], "remove": [1]}: %w`, err)
	}
	change := &replica.Change{Lost: c.Lost}
	for _, m := range c.Add {
		if _, _, err := net.SplitHostPort(m.Addr); err != nil {
			return nil, fmt.Errorf("the address of node %d is %q: use the host:port at which the other nodes reach it", m.ID, m.Addr)
		}
		change.Add = append(change.Add, replica.Member{ID: replica.NodeID(m.ID), Addr: m.Addr})
	}
	for _, id := range c.Remove {
		change.Remove = append(change.Remove, replica.NodeID(id))
	}
	return change, nil
}
