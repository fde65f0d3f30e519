// Store is a server with two bugs: it cannot start twice, and it overwrites its file in place.
package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

func main() {
	switch os.Args[1] {
	case "lock":
		if err := os.Mkdir("lock", 0o777); err != nil {
			fmt.Println("already locked")
		}
	case "save":
		if text, err := os.ReadFile("data"); err == nil && len(text) > 0 && string(text) != "first second" {
			fmt.Println("torn file")
		}
		if f, err := os.Create("data"); err == nil {
			f.WriteString("first ")
			f.WriteString("second")
			f.Close()
		}
	case "multicast":
		net.ListenMulticastUDP("udp", nil, &net.UDPAddr{IP: net.IPv4(224, 0, 0, 1), Port: 9})
	}
	fmt.Println("state up")
	time.Sleep(time.Hour)
}
