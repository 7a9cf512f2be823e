package net

import (
	"context"
	"os"
	"syscall"
	"time"
)

// TCP sockets of the simulated host, and what they have in common with those of UDP. An IP
// address is handed over as 16 bytes.

//go:wasmimport sim listen
//go:noescape
func sim_listen(ip *[16]byte, port uint32, fd *int32) syscall.Errno

//go:wasmimport sim connect
//go:noescape
func sim_connect(ip *[16]byte, port uint32, fd *int32) syscall.Errno

// sim_connected returns EINPROGRESS until the connection is there or has failed.
//
//go:wasmimport sim connected
func sim_connected(fd int32) syscall.Errno

//go:wasmimport sim addr
//go:noescape
func sim_addr(fd int32, peer uint32, ip *[16]byte, port *uint32) syscall.Errno

func socket(ctx context.Context, net string, family, sotype, proto int, ipv6only bool, laddr, raddr sockaddr, ctrl func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	addr := raddr
	if addr == nil {
		addr = laddr
	}
	tcp, ok := addr.(*TCPAddr)
	if _, udp := addr.(*UDPAddr); udp {
		return udpSocket(net, laddr, raddr)
	}
	if !ok {
		return localSocket(ctx, net, family, sotype, proto, laddr, raddr)
	}
	ip, port := toHost(tcp)
	if raddr == nil {
		if ipv6only && tcp.isWildcard() { // a machine has no other address of IPv6
			ip = [16]byte(IPv6loopback)
		}
		var sysfd int32
		if errno := sim_listen(&ip, port, &sysfd); errno != 0 {
			return nil, os.NewSyscallError("bind", errno)
		}
		fd, err := initTCP(newFD(net, int(sysfd)), family)
		if err == nil {
			fd.setAddr(fd.hostAddr(0), nil)
		}
		return fd, err
	}
	var sysfd int32
	if errno := sim_connect(&ip, port, &sysfd); errno != 0 {
		return nil, os.NewSyscallError("connect", errno)
	}
	fd, err := initTCP(newFD(net, int(sysfd)), family)
	if err != nil {
		return nil, err
	}
	if err := fd.waitConnected(ctx); err != nil {
		fd.Close()
		return nil, err
	}
	fd.setConnected()
	return fd, nil
}

// toHost returns an address as the host takes it. nil is any.
func toHost(a *TCPAddr) (ip [16]byte, port uint32) {
	if a != nil {
		copy(ip[:], a.IP.To16())
		port = uint32(a.Port)
	}
	return ip, port
}

// initTCP makes a new descriptor known to the poller.
func initTCP(fd *netFD, family int) (*netFD, error) {
	fd.family, fd.sotype = family, syscall.SOCK_STREAM
	if err := fd.init(); err != nil {
		fd.Close()
		return nil, err
	}
	return fd, nil
}

// waitConnected waits until the connection is there, or ctx is done.
func (fd *netFD) waitConnected(ctx context.Context) error {
	if deadline, ok := ctx.Deadline(); ok {
		fd.pfd.SetWriteDeadline(deadline)
	}
	stop := context.AfterFunc(ctx, func() { fd.pfd.SetWriteDeadline(aLongTimeAgo) })
	defer func() {
		stop()
		fd.pfd.SetWriteDeadline(noDeadline)
	}()
	for {
		switch errno := sim_connected(int32(fd.pfd.Sysfd)); errno {
		case 0:
			if !stop() { // too late: the deadline may yet be set, and would stay
				return mapErr(ctx.Err())
			}
			return nil
		case syscall.EINPROGRESS:
			if err := fd.pfd.WaitWrite(); err != nil {
				if ctx.Err() != nil {
					return mapErr(ctx.Err())
				}
				return err
			}
		default:
			return os.NewSyscallError("connect", errno)
		}
	}
}

func (fd *netFD) accept() (*netFD, error) {
	conn, err := fd.stdAccept()
	if err != nil || fd.fakeNetFD != nil {
		return conn, err
	}
	conn.family, conn.sotype = fd.family, fd.sotype
	conn.setConnected()
	return conn, nil
}

func (fd *netFD) setConnected() {
	fd.isConnected = true
	fd.setAddr(fd.hostAddr(0), fd.hostAddr(1))
}

// hostAddr is the socket's own address, or its peer's.
func (fd *netFD) hostAddr(peer uint32) *TCPAddr {
	var ip [16]byte
	var port uint32
	if sim_addr(int32(fd.pfd.Sysfd), peer, &ip, &port) != 0 {
		return new(TCPAddr)
	}
	a := &TCPAddr{IP: append(IP(nil), ip[:]...), Port: int(port)}
	if v4 := a.IP.To4(); v4 != nil {
		a.IP = v4
	}
	return a
}

// Options of sockets can be set, and change nothing.

func setNoDelay(*netFD, bool) error                    { return nil }
func setKeepAlive(*netFD, bool) error                  { return nil }
func setKeepAliveIdle(*netFD, time.Duration) error     { return nil }
func setKeepAliveInterval(*netFD, time.Duration) error { return nil }
func setKeepAliveCount(*netFD, int) error              { return nil }

func setReadBuffer(fd *netFD, bytes int) error {
	if fd.fakeNetFD == nil {
		return nil
	}
	return stdSetReadBuffer(fd, bytes)
}

func setWriteBuffer(fd *netFD, bytes int) error {
	if fd.fakeNetFD == nil {
		return nil
	}
	return stdSetWriteBuffer(fd, bytes)
}

func setLinger(fd *netFD, sec int) error {
	if fd.fakeNetFD == nil {
		return nil
	}
	return stdSetLinger(fd, sec)
}

// A machine has the interfaces of a container: lo, and eth0 with the addresses
// that /etc/hosts has for the machine's own name.
var machineInterfaces = []Interface{
	{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagLoopback | FlagRunning},
	{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagBroadcast | FlagMulticast | FlagRunning},
}

func interfaceTable(ifindex int) ([]Interface, error) {
	var table []Interface
	for _, ifi := range machineInterfaces {
		if ifindex == 0 || ifindex == ifi.Index {
			table = append(table, ifi)
		}
	}
	return table, nil
}

func interfaceAddrTable(ifi *Interface) ([]Addr, error) {
	var table []Addr
	if ifi == nil || ifi.Index == 1 {
		table = append(table, &IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)})
	}
	if ifi != nil && ifi.Index != 2 {
		return table, nil
	}
	name, err := os.Hostname()
	if err != nil {
		return nil, err
	}
	addrs, _ := lookupStaticHost(name)
	for _, a := range addrs {
		switch ip := ParseIP(a); {
		case ip == nil || ip.IsLoopback():
		case ip.To4() != nil:
			table = append(table, &IPNet{IP: ip, Mask: CIDRMask(16, 32)})
		default:
			table = append(table, &IPNet{IP: ip, Mask: CIDRMask(64, 128)})
		}
	}
	return table, nil
}
