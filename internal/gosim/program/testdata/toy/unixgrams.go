package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

// unixgrams sends datagrams to files, as those do who look for the journal of systemd.
func unixgrams(say calls, _ string) {
	_, err := net.Dial("unixgram", "nobody")
	say.says("dial", "", err)
	_, err = net.Dial("unixgram", "/run/no/such/journal")
	say.says("dial", "", err)
	u := try(net.ListenUnixgram("unixgram", &net.UnixAddr{Net: "unixgram"}))
	defer u.Close()
	to := &net.UnixAddr{Net: "unixgram", Name: fmt.Sprint("toy", os.Getpid(), ".socket")}
	n, _, err := u.WriteMsgUnix([]byte("one"), nil, to)
	say.says("wrote", n, err)
	say.write(u)
	reader := try(net.ListenUnixgram("unixgram", to))
	defer os.Remove(to.Name)
	_, err = net.ListenUnixgram("unixgram", to)
	say.says("listen", "", err)
	n, _, err = u.WriteMsgUnix([]byte("two"), nil, to)
	say.says("wrote", n, err)
	n, err = u.WriteTo([]byte("three"), to)
	say.says("wrote", n, err)
	c := try(net.DialUnix("unixgram", nil, to))
	defer c.Close()
	say.write(c)
	n, err = c.WriteTo([]byte("four"), to)
	say.says("wrote to an address", n, err)
	b := make([]byte, 100)
	for range 3 {
		n, from, err := reader.ReadFrom(b[:4])
		say.says("read", fmt.Sprintf("%q %t", b[:n], from != nil && from.String() == u.LocalAddr().String()), err)
	}
	say.write(c)
	n, _, _, _, err = reader.ReadMsgUnix(b, nil)
	say.says("read a message", fmt.Sprintf("%q", b[:n]), err)
	reader.SetReadDeadline(time.Now().Add(pause))
	say.read(reader)
	reader.Close()
	say.write(c)
	_, err = net.Dial("unixgram", to.Name)
	say.says("dial", "", err)
}
