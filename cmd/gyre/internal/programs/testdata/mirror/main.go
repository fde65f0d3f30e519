// Mirror keeps notes on n1, which the other nodes copy each second. The variable BUG plants a mistake on the hosts in
// ON, from the uptime FROM.
package main

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

var (
	self, _ = os.Hostname()
	from, _ = time.ParseDuration(os.Getenv("FROM"))
	start   = time.Now()

	mu    sync.Mutex
	notes = map[string]string{}
)

func has(bug string) bool {
	return os.Getenv("BUG") == bug && strings.Contains(os.Getenv("ON"), self) && time.Since(start) >= from
}

func copyNotes() {
	client := http.Client{Timeout: time.Second}
	response, err := client.Get("http://n1/all")
	if err != nil {
		return
	}
	defer response.Body.Close()
	var all map[string]string
	if json.NewDecoder(response.Body).Decode(&all) != nil {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	switch {
	case has("copies-nothing"):
	case has("copies-some"):
		maps.DeleteFunc(all, func(key, _ string) bool { return key[len(key)-2]%4 != 0 })
		notes = all
	case has("keeps-deleted"):
		maps.Copy(notes, all)
	case has("keeps-old-text"):
		maps.DeleteFunc(notes, func(key, _ string) bool { return all[key] == "" })
		maps.Copy(all, notes)
		notes = all
	default:
		notes = all
	}
}

func serve(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()
	switch key := r.URL.Path; {
	case has("hangs"):
		select {}
	case has("refuses"):
		w.WriteHeader(http.StatusServiceUnavailable)
	case key == "/all":
		json.NewEncoder(w).Encode(notes)
	case r.Method != http.MethodGet && self != "n1":
		w.WriteHeader(http.StatusMisdirectedRequest)
	case r.Method == http.MethodPost, r.Method == http.MethodPut && (notes[key] != "" || has("upserts")):
		notes[key] = r.FormValue("text")
	case notes[key] == "":
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodDelete:
		delete(notes, key)
	default:
		io.WriteString(w, notes[key])
	}
}

func main() {
	go func() {
		time.Sleep(time.Second / 2) // Rounds begin at whole seconds, so no copy sees one half done.
		for ; self != "n1"; time.Sleep(time.Second) {
			copyNotes()
		}
	}()
	panic(http.ListenAndServe(":80", http.HandlerFunc(serve)))
}
