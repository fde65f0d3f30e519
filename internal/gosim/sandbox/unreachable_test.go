package sandbox

import "testing"

func TestOnlyConnectionsThatFailAreCounted(t *testing.T) {
	const snmp = `Ip: InReceives OutNoRoutes
Ip: 1000 1
Tcp: MaxConn ActiveOpens AttemptFails
Tcp: -1 1000 2
Udp: InDatagrams NoPorts
Udp: 1000 4
Ip6InReceives   	1000
Ip6OutNoRoutes  	8
Udp6NoPorts     	16
`
	if got := countFailures(snmp); got != 31 {
		t.Errorf("got %d, want 31", got)
	}
}
