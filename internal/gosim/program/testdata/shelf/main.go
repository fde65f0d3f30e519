// Shelf keeps notes in files on n1. The other nodes pass reads on to n1, and refuse writes.
//
// A node is jammed for good by a second DELETE of one note, and by a restart if the variable REFUSAL is set. It then
// refuses each write in the way that REFUSAL names, or with status 500.
package main

import (
	"cmp"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strconv"
	"sync"
	"time"
)

var (
	refusal = os.Getenv("REFUSAL")

	mu       sync.Mutex
	isJammed bool
)

func refuse(w http.ResponseWriter) {
	switch refusal {
	case "silence":
		time.Sleep(time.Hour)
	case "close", "reset":
		conn, _, _ := http.NewResponseController(w).Hijack()
		if refusal == "reset" {
			conn.(*net.TCPConn).SetLinger(0)
		}
		conn.Close()
	default:
		status, _ := strconv.Atoi(refusal)
		w.WriteHeader(cmp.Or(status, http.StatusInternalServerError))
	}
}

// store serves a request, unless it is a write and the node is jammed.
func store(w http.ResponseWriter, r *http.Request) (isServed bool) {
	mu.Lock()
	defer mu.Unlock()
	name := "." + r.URL.Path
	switch text, err := os.ReadFile(name); {
	case isJammed && r.Method != http.MethodGet:
		return false
	case err != nil && r.Method != http.MethodPost:
		isJammed = isJammed || r.Method == http.MethodDelete
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		io.WriteString(w, string(text))
	case r.Method == http.MethodDelete:
		os.Remove(name)
	default:
		os.WriteFile("next", []byte(r.FormValue("text")), 0o666)
		os.Rename("next", name)
	}
	return true
}

func main() {
	self, _ := os.Hostname()
	isJammed = os.Mkdir("started", 0o777) != nil && refusal != ""
	if isJammed && refusal == "absence" {
		time.Sleep(time.Hour) // It refuses connections.
	}
	leader := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "n1"})
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case self == "n1":
			if !store(w, r) {
				refuse(w)
			}
		case r.Method == http.MethodGet:
			leader.ServeHTTP(w, r)
		case isJammed:
			refuse(w)
		default:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})))
}
