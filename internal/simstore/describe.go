package simstore

import (
	"fmt"
	"math"
	"strings"

	"github.com/assay-chaos/assay/store/replica"
)

// messageNames are the messages that a key's reads and writes are made of, by their type.
var messageNames = [math.MaxUint8 + 1]string{
	replica.MsgQuery: "query", replica.MsgRecord: "record", replica.MsgStore: "store", replica.MsgStored: "stored", replica.MsgRefuse: "refuse",
	replica.MsgPrepare: "prepare", replica.MsgPromise: "promise", replica.MsgAccept: "accept", replica.MsgAccepted: "accepted", replica.MsgConflict: "conflict",
	replica.MsgVoid: "void", replica.MsgVoided: "voided", replica.MsgForget: "forget",
	replica.MsgMint: "mint", replica.MsgMinted: "minted", replica.MsgCrowded: "crowded",
}

var requestNames = [math.MaxUint8 + 1]string{replica.Get: "get", replica.Put: "put", replica.Delete: "delete", replica.CAS: "cas"}

// Classify implements sim.Classifier. Gossip and the comparison of trees are left out.
func (s *System) Classify(msg any) (key, kind string) {
	switch m := msg.(type) {
	case *replica.Message:
		return s.profile.workloadKey(m.Key), messageNames[m.Type]
	case replica.Request:
		return s.profile.workloadKey(m.Key), requestNames[m.Op]
	}
	return "", ""
}

// Describe implements sim.Describer.
func (s *System) Describe(msg any) (key, label, version string) {
	key, label, version = describe(msg)
	return s.profile.workloadKey(key), label, version
}

func describe(msg any) (key, label, version string) {
	switch m := msg.(type) {
	case *replica.Message:
		if label = messageNames[m.Type]; label == "" {
			label = fmt.Sprintf("message %d", m.Type)
		}
		switch m.Type {
		case replica.MsgStore, replica.MsgRecord, replica.MsgPromise, replica.MsgAccept, replica.MsgMinted:
			if !m.TagOnly {
				label += " " + recordText(m.Record)
			}
		case replica.MsgMint:
			label += " " + valueText(m.Record.Value)
		}
		return m.Key, label, versionOf(m)
	case replica.Request:
		switch m.Op {
		case replica.Get:
			return m.Key, "get", ""
		case replica.Put:
			return m.Key, "put " + valueText(m.Value), vectorText(m.Context)
		case replica.Delete:
			return m.Key, "delete", vectorText(m.Context)
		case replica.CAS:
			if m.ExpectAbsent {
				return m.Key, "cas ∅→" + valueText(m.Value), ""
			}
			return m.Key, "cas " + valueText(m.Expect) + "→" + valueText(m.Value), ""
		}
		return m.Key, "request", ""
	case replica.Reply:
		version = versionText(m.Stamp, m.Siblings)
		switch {
		case m.Err != nil:
			return "", "no", ""
		case m.Found && m.Siblings != nil:
			return "", siblingsText(m.Siblings), version
		case m.Found:
			return "", valueText(m.Value), version
		}
		return "", "done", version
	}
	return "", fmt.Sprintf("%T", msg), ""
}

// versionOf is the version or the ballot that a message speaks of.
func versionOf(m *replica.Message) string {
	if b := m.Record.Ballots; b != nil {
		switch m.Type {
		case replica.MsgPrepare, replica.MsgConflict:
			return stampText(b.Promise)
		case replica.MsgAccept:
			return stampText(b.Accepted)
		}
	}
	return versionText(m.Record.Stamp, m.Record.Siblings)
}

// versionText is the version of a record. The stamp of siblings is a digest, which tells a
// reader nothing, so theirs is their context.
func versionText(stamp replica.Stamp, s *replica.Siblings) string {
	if s == nil {
		return stampText(stamp)
	}
	return vectorText(s.Context)
}

// vectorText writes a context as a version vector, "n0:7 n2:2.4": the last dot of each range,
// with the node's boot in front if that is not its first.
func vectorText(c replica.Context) string {
	entries := make([]string, len(c))
	for i, r := range c {
		if d := r.Last; d.Boot > 1 {
			entries[i] = fmt.Sprintf("n%d:%d.%d", d.Node, d.Boot, d.Seq)
		} else {
			entries[i] = fmt.Sprintf("n%d:%d", d.Node, d.Seq)
		}
	}
	return strings.Join(entries, " ")
}

func stampText(s replica.Stamp) string {
	if s.Counter == 0 { // none, or the digest of siblings
		return ""
	}
	return s.String()
}

func recordText(r replica.Record) string {
	switch {
	case r.Siblings != nil && len(r.Siblings.Values) > 0:
		return siblingsText(r.Siblings)
	case r.Absent():
		return "∅"
	}
	return valueText(r.Value)
}

func siblingsText(s *replica.Siblings) string {
	texts := make([]string, len(s.Values))
	for i := range s.Values {
		texts[i] = valueText(s.Values[i].Value)
	}
	return strings.Join(texts, "|")
}
