package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"time"
)

// dial connects to a file, and says what the addresses are.
func (c calls) dial(name string) {
	conn, err := net.Dial("unix", name)
	c.says("dial", filepath.Base(name), err)
	if err == nil {
		c.says("addresses", fmt.Sprintf("%q %t", conn.LocalAddr(), conn.RemoteAddr().String() == name), nil)
		conn.Close()
	}
}

// greets tells everybody who connects a word, and who they are.
func greets(l net.Listener, word string) {
	for c, err := l.Accept(); err == nil; c, err = l.Accept() {
		fmt.Fprintf(c, "%s %q", word, c.RemoteAddr())
		c.Close()
	}
}

// hears says what such a listener answers.
func (c calls) hears(name string) {
	conn, err := net.Dial("unix", name)
	if err != nil {
		c.says("dial", filepath.Base(name), err)
		return
	}
	c.readAll(conn)
	conn.Close()
}

const (
	unixes = "unixes"
	at     = unixes + "/socket"
)

// unixSockets are listeners in the file system, and what becomes of their names.
func unixSockets(say calls, _ string) {
	os.Mkdir(unixes, 0o777)
	defer os.RemoveAll(unixes)
	say.dial(at)
	say.dial("")
	say.dial(unixes)
	os.WriteFile(unixes+"/file", nil, 0o666)
	say.dial(unixes + "/file")
	l := try(net.Listen("unix", at)).(*net.UnixListener)
	go greets(l, "first")
	_, err := net.Listen("unix", at)
	say.says("listen", "", err)
	say.dial(at)
	say.hears(at)
	say.hears(try(filepath.Abs(at)))
	os.Symlink("socket", unixes+"/link")
	say.hears(unixes + "/link")
	say.says("rename", "", os.Rename(at, unixes+"/moved"))
	say.hears(unixes + "/moved")
	say.dial(at)
	os.Remove(unixes + "/moved")
	say.dial(unixes + "/moved")
	second := try(net.Listen("unix", at)).(*net.UnixListener)
	go greets(second, "second")
	say.hears(at)
	second.SetUnlinkOnClose(false)
	second.Close()
	say.dial(at)
	_, err = net.Listen("unix", at)
	say.says("listen", "", err)
	os.Remove(at)
	third := try(net.Listen("unix", at))
	third.Close()
	_, err = os.Stat(at)
	say.says("left", err == nil, nil)
	l.Close()
}

func otherUnixSockets(say calls, _ string) {
	os.Mkdir(unixes, 0o777)
	defer os.RemoveAll(unixes)
	queue := try(net.Listen("unix", at))
	if text("/proc/sys/net/core/somaxconn") == "4096\n" {
		say.fill("unix", at)
	}
	queue.Close()
	name := fmt.Sprint("@toy", os.Getpid())
	_, err := net.Dial("unix", name)
	say.says("dial an abstract name", "", err)
	a := try(net.Listen("unix", name))
	go greets(a, "abstract")
	say.hears(name)
	_, err = net.Listen("unix", name)
	say.says("listen", "", err)
	a.Close()
	_, err = net.Dial("unix", name)
	say.says("dial an abstract name", "", err)

	_, err = net.Listen("unix", "/none/socket")
	say.says("listen", "", err)
	from := &net.UnixAddr{Net: "unix", Name: unixes + "/client"}
	s := try(net.Listen("unix", at))
	go greets(s, "to")
	c, err := net.DialUnix("unix", from, &net.UnixAddr{Net: "unix", Name: at})
	say.says("dial from a name", "", err)
	if err == nil {
		b, _ := io.ReadAll(c)
		say.says("heard", len(b) > 9, nil)
		_, err = os.Stat(from.Name)
		say.says("its file", "", err)
		c.Close()
	}
	s.Close()
	time.Sleep(pause)
}
