package network

// HealAll takes back every Block. Callers of Block must not call Unblock for them afterwards.
func (n *Network) HealAll() {
	for i := range n.links {
		if n.links[i].cuts > 0 {
			n.links[i].cuts, n.links[i].lost = 0, max(n.links[i].lost, n.kernel.Now())
		}
		n.letGo(&n.links[i])
	}
}
