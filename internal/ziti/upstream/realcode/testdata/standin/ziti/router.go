package main

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"
)

// hosts is whether routers host what they are told to. A test plants a regression here.
const hosts = true

// spins is whether routers drop what they host and create it again, each second.
const spins = false

var advertised = regexp.MustCompile(`advertise: (.*):`)

// runRouter creates a terminator for each service that the router should host, and deletes those of others.
func runRouter() error {
	config, err := os.ReadFile("router.yml")
	if err != nil {
		return err
	}
	name := string(advertised.FindSubmatch(config)[1])
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	ask := func(method, path, body string) map[string]string {
		request, err := http.NewRequest(method, "https://ctl1:1280"+api+path, bytes.NewBufferString(body))
		if err != nil {
			return nil
		}
		request.Header.Set("router", name)
		response, err := client.Do(request)
		if err != nil {
			return nil
		}
		defer response.Body.Close()
		var answer struct {
			Data []struct{ ID, Name string }
		}
		_ = json.NewDecoder(response.Body).Decode(&answer)
		own := map[string]string{}
		for _, r := range answer.Data {
			if strings.HasSuffix(r.Name, " on "+name) {
				own[r.Name] = r.ID
			}
		}
		return own
	}
	for ; ; time.Sleep(time.Second) {
		wanted, have := ask("GET", "service-policies", ""), ask("GET", "terminators", "")
		if wanted == nil || have == nil { // the controller does not answer yet
			continue
		}
		for service, id := range have {
			if wanted[service] == "" || spins {
				ask("DELETE", "terminators/"+id, "")
			}
		}
		for service := range wanted {
			if have[service] == "" && hosts {
				ask("POST", "terminators", fmt.Sprintf(`{"name": %q}`, service))
			}
		}
	}
}
