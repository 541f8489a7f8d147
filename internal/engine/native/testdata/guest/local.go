package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"
)

func init() {
	modes["local"] = useLocalSockets
	modes["pktinfo"] = func() { usePacketInfo("udp4", "127.0.0.1", "127.0.0.2") }
	modes["pktinfo6"] = func() { usePacketInfo("udp", "::1", "127.0.0.2") }
	modes["listen"] = func() {
		l := must(net.Listen("tcp", ":80"))
		must(net.ListenPacket("udp", ":80"))
		fmt.Println(l.Addr(), time.Now().UnixNano())
	}
}

func useLocalSockets() {
	syscall.Umask(0o027)
	defer must(net.Listen("unix", "s")).Close()
	fmt.Println(must(os.Lstat("s")).Mode(), must(os.ReadDir("."))[0].Type())
	fmt.Println(os.ReadFile("s"))
	fmt.Println(os.Truncate("s", 0))
	f := must(must(net.Dial("unix", "s")).(*net.UnixConn).File())
	peer := must(syscall.GetsockoptUcred(int(f.Fd()), syscall.SOL_SOCKET, syscall.SO_PEERCRED))
	fmt.Println(*peer == syscall.Ucred{Pid: int32(os.Getpid()), Uid: uint32(os.Getuid()), Gid: uint32(os.Getgid())})
	rises, last := true, 0
	for range 20 {
		port := must(net.Listen("tcp", "127.0.0.1:0")).Addr().(*net.TCPAddr).Port
		rises, last = rises && port > last, port
	}
	fmt.Println("ports rise:", rises)
}

// usePacketInfo responds from the address to which a datagram went, as a DNS server does.
func usePacketInfo(network string, hosts ...string) {
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			syscall.BindToDevice(int(fd), "lo")
			fmt.Println(syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, syscall.IP_PKTINFO, 1))
			fmt.Println(syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IPV6, syscall.IPV6_RECVPKTINFO, 1))
		})
	}}
	server := must(config.ListenPacket(context.Background(), network, ":0")).(*net.UDPConn)
	for _, host := range hosts {
		client := must(net.DialUDP("udp", nil, &net.UDPAddr{IP: net.ParseIP(host), Port: server.LocalAddr().(*net.UDPAddr).Port}))
		check(client.SetDeadline(time.Now().Add(time.Minute)))
		for _, room := range []int{0, 15, 20, 28, 40, 100} {
			must(client.Write([]byte("ab")))
			control := make([]byte, room)
			_, n, flags, from, err := server.ReadMsgUDP(make([]byte, 1), control)
			fmt.Println(control[:n], flags, from.IP, err)
			if room >= 40 {
				fmt.Println(server.WriteMsgUDP([]byte("c"), control[:n], from))
				fmt.Println(client.Read(control))
			}
		}
	}
}
