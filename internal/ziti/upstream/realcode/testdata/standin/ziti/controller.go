package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/big"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

const api = "/edge/management/v1/"

type row struct{ ID, Kind, Name string }

type controller struct {
	sync.Mutex
	Rows   []row
	Serial int
	events *os.File
}

func runController() error {
	c := &controller{}
	text, err := os.ReadFile("rows.json")
	if err == nil {
		err = json.Unmarshal(text, c)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if c.events, err = os.OpenFile("events.log", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666); err != nil {
		return err
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(1, 0, 0)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return err
	}
	server := http.Server{Addr: ":1280", Handler: c, TLSConfig: &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}},
	}}
	return server.ListenAndServeTLS("", "")
}

var names = regexp.MustCompile(`name="([^"]*)"`)

// ServeHTTP answers the operator and the routers. An operator's filter names a row, or a service and a router.
func (c *controller) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.Lock()
	defer c.Unlock()
	kind, id, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, api), "/")
	var body struct{ Name string }
	text, _ := io.ReadAll(r.Body)
	_ = json.Unmarshal(text, &body) // some bodies are lists, and have no name
	author := "identity"
	if r.Header.Get("router") != "" {
		author = "router"
	}
	var data any = map[string]string{"token": "t"}
	switch {
	case kind == "authenticate" || strings.Contains(id, "/"):
	case r.Method == http.MethodGet:
		data = c.find(kind, r.URL.Query().Get("filter"))
	case r.Method == http.MethodPost:
		c.add(kind, body.Name, author)
		if kind == "edge-routers" {
			c.add("identities", body.Name, author)
		}
	case r.Method == http.MethodDelete:
		c.remove(id, author)
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"data": data})
}

func (c *controller) find(kind, filter string) []map[string]string {
	var parts []string
	for _, m := range names.FindAllStringSubmatch(filter, -1) {
		parts = append(parts, m[1])
	}
	name, all := strings.Join(parts, " on "), []map[string]string{}
	if kind == "config-types" {
		return append(all, map[string]string{"id": name, "name": name})
	}
	for _, r := range c.Rows {
		if r.Kind == kind && (filter == "" || r.Name == name) {
			all = append(all, map[string]string{"id": r.ID, "name": r.Name, "enrollmentJwt": "token"})
		}
	}
	return all
}

func (c *controller) add(kind, name, author string) {
	c.Serial++
	r := row{fmt.Sprint("id", c.Serial), kind, name}
	c.Rows = append(c.Rows, r)
	c.tell("created", r, author)
}

func (c *controller) remove(id, author string) {
	if i := slices.IndexFunc(c.Rows, func(r row) bool { return r.ID == id }); i >= 0 {
		c.tell("deleted", c.Rows[i], author)
		c.Rows = slices.Delete(c.Rows, i, i+1)
	}
}

// tell writes a change into the event log, and keeps all rows.
func (c *controller) tell(what string, r row, author string) {
	type object = map[string]any
	state := object{"id": r.ID, "name": r.Name}
	if service, router, ok := strings.Cut(r.Name, " on "); ok && r.Kind == "terminators" {
		at := c.find("edge-routers", `name="`+router+`"`)[0]["id"]
		state = object{"id": r.ID, "service": c.find("services", `name="`+service+`"`)[0]["id"], "router": at, "hostId": at,
			"binding": "tunnel"}
	}
	kind := strings.Replace(r.Kind, "edge-routers", "routers", 1)
	event := object{"namespace": "entityChange", "event_src_id": "ctl1", "timestamp": time.Now(), "eventType": what,
		"eventId": fmt.Sprint(what, r.ID), "entityType": kind, "initialState": nil, "finalState": nil,
		"metadata": object{"author": object{"type": author, "id": author}, "version": "v1.0.0"}}
	event[map[string]string{"created": "finalState", "deleted": "initialState"}[what]] = state
	lines := json.NewEncoder(c.events)
	_ = lines.Encode(event)
	_ = lines.Encode(object{"namespace": "entityChange", "event_src_id": "ctl1", "timestamp": time.Now(),
		"eventType": "committed", "eventId": event["eventId"]})
	if text, err := json.Marshal(c); err == nil {
		_ = os.WriteFile("rows.json", text, 0o666)
	}
}
