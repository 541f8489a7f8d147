package system

import (
	"encoding/binary"
	"fmt"
	"net/netip"
)

// NetworkBits is the length of the prefix that all machines share.
const NetworkBits = 16

// Route is a route of the interface eth0.
type Route struct {
	To      netip.Prefix
	Gateway netip.Addr // the zero value within the network
}

// Routes returns the default route, and then that of the machine's network. No machine has the address of the gateway.
func Routes(own netip.Addr) []Route {
	ip := own.As4()
	return []Route{
		{To: netip.PrefixFrom(netip.IPv4Unspecified(), 0), Gateway: netip.AddrFrom4([4]byte{ip[0], ip[1], 255, 254})},
		{To: netip.PrefixFrom(own, NetworkBits).Masked()},
	}
}

// routeTable returns /proc/net/route.
func routeTable(own netip.Addr) string {
	const up, viaGateway = 1, 2
	text := "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
	for _, r := range Routes(own) {
		gateway, flags := uint32(0), up
		if r.Gateway.IsValid() {
			gateway, flags = binary.LittleEndian.Uint32(r.Gateway.AsSlice()), up|viaGateway
		}
		to, mask := binary.LittleEndian.Uint32(r.To.Addr().AsSlice()), uint32(1)<<r.To.Bits()-1
		text += fmt.Sprintf("eth0\t%08X\t%08X\t%04X\t0\t0\t0\t%08X\t0\t0\t0\n", to, gateway, flags, mask)
	}
	return text
}
