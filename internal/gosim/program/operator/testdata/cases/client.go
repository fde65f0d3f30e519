package main

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"time"
)

// An object is decoded JSON.
type object = map[string]any

// The collections that the operators use.
const (
	orders     = "/apis/example.com/v1/namespaces/default/orders"
	configMaps = "/api/v1/namespaces/default/configmaps"
	services   = "/api/v1/namespaces/default/services"
	pods       = "/api/v1/namespaces/default/pods"
)

var server = "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + ":" + os.Getenv("KUBERNETES_SERVICE_PORT")

var client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

func open(method, path string, body object) (*http.Response, error) {
	content, _ := json.Marshal(body)
	if body == nil {
		content = nil
	}
	request, _ := http.NewRequest(method, server+path, bytes.NewReader(content))
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return client.Do(request)
}

// readWebSocket opens a stream as client-go does for exec, and returns all frames that the server sends.
func readWebSocket(path string) string {
	request, _ := http.NewRequest(http.MethodGet, server+path, nil)
	request.Header = http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"},
		"Sec-Websocket-Key": {"AAAAAAAAAAAAAAAAAAAAAA=="}, "Sec-Websocket-Protocol": {"v5.channel.k8s.io"},
	}
	response, err := client.Do(request)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	frames, _ := io.ReadAll(response.Body)
	return string(frames)
}

// do makes one request. The code is 0 if there is no reply.
func do(method, path string, body object) (code int, reply object) {
	response, err := open(method, path, body)
	if err != nil {
		return 0, nil
	}
	defer response.Body.Close()
	_ = json.NewDecoder(response.Body).Decode(&reply)
	return response.StatusCode, reply
}

// at returns the value at a path such as metadata.name, or the zero value.
func at[T any](o object, path string) T {
	var value any = o
	for key := range strings.SplitSeq(path, ".") {
		parent, _ := value.(object)
		value = parent[key]
	}
	typed, _ := value.(T)
	return typed
}

func nameOf(o object) string { return at[string](o, "metadata.name") }

func list(path string) (items []object) {
	_, reply := do(http.MethodGet, path, nil)
	for _, item := range at[[]any](reply, "items") {
		items = append(items, item.(object))
	}
	return items
}

func setStatus(order, status object) {
	do(http.MethodPatch, orders+"/"+nameOf(order)+"/status", object{"status": status})
}

// polling returns an operator that reconciles each order that is not ready, with the given pause between its passes.
func polling(pause time.Duration, reconcile func(order object)) func() {
	return func() {
		for ; ; time.Sleep(pause) {
			for _, order := range list(orders) {
				if !at[bool](order, "status.ready") || at[string](order, "metadata.deletionTimestamp") != "" {
					reconcile(order)
				}
			}
		}
	}
}
