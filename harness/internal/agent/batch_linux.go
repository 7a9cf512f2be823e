package agent

import (
	"encoding/binary"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// This file builds the messages that the nftables library lacks. They must use the library's socket,
// because that socket owns the table.

// openRules connects to nftables, and also returns the socket.
func openRules() (conn *nftables.Conn, socket *netlink.Conn, err error) {
	conn, err = nftables.New(nftables.AsLasting(), nftables.WithSockOptions(func(c *netlink.Conn) error {
		socket = c
		return nil
	}))
	return conn, socket, err
}

// createOwnedTable makes a table that the kernel removes with the socket.
func createOwnedTable(c *netlink.Conn, t *nftables.Table) error {
	const tableFlagOwner = 0x2 // NFT_TABLE_F_OWNER, linux/netfilter/nf_tables.h
	return create(c, t.Family, unix.NFT_MSG_NEWTABLE, netlink.Excl, func(a *netlink.AttributeEncoder) {
		a.String(unix.NFTA_TABLE_NAME, t.Name)
		a.Uint32(unix.NFTA_TABLE_FLAGS, tableFlagOwner)
	})
}

// appendForward adds a rule that ends in "fwd to" the interface whose index is in register 1.
func appendForward(c *netlink.Conn, chain *nftables.Chain, match rule) error {
	family := chain.Table.Family
	forward := func(a *netlink.AttributeEncoder) error {
		a.String(unix.NFTA_EXPR_NAME, "fwd")
		a.Nested(unix.NFTA_EXPR_DATA, func(a *netlink.AttributeEncoder) error {
			a.Uint32(unix.NFTA_FWD_SREG_DEV, 1)
			return nil
		})
		return nil
	}
	return create(c, family, unix.NFT_MSG_NEWRULE, netlink.Append, func(a *netlink.AttributeEncoder) {
		a.String(unix.NFTA_RULE_TABLE, chain.Table.Name)
		a.String(unix.NFTA_RULE_CHAIN, chain.Name)
		a.Nested(unix.NFTA_RULE_EXPRESSIONS, func(a *netlink.AttributeEncoder) error {
			for _, e := range match {
				a.Do(netlink.Nested|unix.NFTA_LIST_ELEM, func() ([]byte, error) { return expr.Marshal(byte(family), e) })
			}
			a.Nested(unix.NFTA_LIST_ELEM, forward)
			return nil
		})
	})
}

// create sends a batch of one message, and waits for its acknowledgement.
func create(c *netlink.Conn, family nftables.TableFamily, message netlink.HeaderType, flags netlink.HeaderFlags, fill func(*netlink.AttributeEncoder)) error {
	encoder := netlink.NewAttributeEncoder()
	encoder.ByteOrder = binary.BigEndian
	fill(encoder)
	attrs, err := encoder.Encode()
	if err != nil {
		return err
	}
	// struct nfgenmsg: family, version, resource id (big endian).
	bound := []byte{unix.AF_UNSPEC, unix.NFNETLINK_V0, 0, unix.NFNL_SUBSYS_NFTABLES}
	_, err = c.SendMessages([]netlink.Message{
		{Header: netlink.Header{Type: unix.NFNL_MSG_BATCH_BEGIN, Flags: netlink.Request}, Data: bound},
		{
			Header: netlink.Header{
				Type:  unix.NFNL_SUBSYS_NFTABLES<<8 | message,
				Flags: netlink.Request | netlink.Acknowledge | netlink.Create | flags,
			},
			Data: append([]byte{byte(family), unix.NFNETLINK_V0, 0, 0}, attrs...),
		},
		{Header: netlink.Header{Type: unix.NFNL_MSG_BATCH_END, Flags: netlink.Request}, Data: bound},
	})
	if err != nil {
		return err
	}
	_, err = c.Receive()
	return err
}
