// Planted has small services with a bug each, which needs two or three faults in the right order. A search has to find
// them: see TestFind. All speak lines of text over TCP.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"time"
)

var name, _ = os.Hostname()

func main() {
	parts := map[string]func(){
		"views": views, "store": store, "writer": writer,
		"journal": journal, "witness": witness, "adder": adder,
		"lock": lock, "worker": worker, "target": target,
		"ids": ids, "reader": reader,
		"elect":  elect,
		"broker": broker, "producer": producer, "consumer": consumer,
		"coordinator": coordinator, "bank": bank,
		"leader": leader, "replica": replica,
		"member": member,

		"primary": primary,
		"rotate":  rotate, "seen": seen,
		"origin": origin, "cache": cache, "visitor": visitor, "same": same,
		"shop": shop, "buyer": buyer, "mailed": mailed,
		"queue": queue, "hand": hand, "boss": boss, "worked": worked,
	}
	parts[os.Args[1]]()
}

// buggy says that a service has its bug. The older ones always have theirs.
var buggy = len(os.Args) > 2 && os.Args[2] == "bug"

// every calls something again and again.
func every(span time.Duration, do func()) {
	for ; ; time.Sleep(span) {
		do()
	}
}

// serve answers lines with lines. One call of answer runs at a time.
func serve(answer func(words []string) string) {
	l, err := net.Listen("tcp", ":7000")
	if err != nil {
		panic(err)
	}
	for {
		c, err := l.Accept()
		if err != nil {
			panic(err)
		}
		go func() {
			defer c.Close()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				mutex.Lock()
				reply := answer(strings.Fields(lines.Text()))
				mutex.Unlock()
				if _, err := fmt.Fprintln(c, reply); err != nil {
					return
				}
			}
		}()
	}
}

var (
	mutex sync.Mutex // guards the state of a service
	peers sync.Map   // connections by host, as *peer
)

type peer struct {
	sync.Mutex
	conn  net.Conn
	lines *bufio.Reader
}

// ask sends a request to a host and returns the words of the answer. It opens a connection if there is none.
func ask(host string, patience time.Duration, request ...any) ([]string, error) {
	known, _ := peers.LoadOrStore(host, &peer{})
	p := known.(*peer)
	p.Lock()
	defer p.Unlock()
	if p.conn == nil {
		c, err := net.DialTimeout("tcp", host+":7000", patience)
		if err != nil {
			return nil, err
		}
		p.conn, p.lines = c, bufio.NewReader(c)
	}
	p.conn.SetDeadline(time.Now().Add(patience))
	_, err := fmt.Fprintln(p.conn, request...)
	var reply string
	if err == nil {
		reply, err = p.lines.ReadString('\n')
	}
	if err != nil {
		p.conn.Close()
		p.conn = nil
	}
	return strings.Fields(reply), err
}

// log is a file of lines that are on the disk when add returns.
type log struct{ file *os.File }

// open opens a log and reads its lines.
func open(path string) (log, []string) {
	text, _ := os.ReadFile(path)
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}
	whole := text[:strings.LastIndexByte(string(text), '\n')+1]
	if err := f.Truncate(int64(len(whole))); err != nil {
		panic(err)
	}
	return log{f}, strings.FieldsFunc(string(whole), func(r rune) bool { return r == '\n' })
}

func (l log) add(words ...any) {
	if _, err := fmt.Fprintln(l.file, words...); err != nil {
		panic(err)
	}
	if err := l.file.Sync(); err != nil {
		panic(err)
	}
}
