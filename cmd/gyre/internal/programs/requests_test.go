package programs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// notesProject returns a built copy of the example, and a function that writes a scenario for it as s.txt.
func notesProject(t *testing.T) (p userProject, scenario func(variables, lines string)) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p = userProject{t, t.TempDir()}
	check.Must(t, os.CopyFS(p.dir, os.DirFS("../../../../examples/notes")))
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	return p, func(variables, lines string) {
		p.write("s.txt", "host svc every 2s runs "+variables+" ./notes\n"+
			"client c1,c2 sends requests.hurl to http://svc:8080\n"+lines+"\nsettle 1s\n")
	}
}

func TestFileOfRequestsIsAWorkload(t *testing.T) {
	p, scenario := notesProject(t)
	scenario("", "2500ms unplug svc for=1s")
	p.gyre("run s.txt --twice", command.ExitOK, "all read back: 6 after a power loss")
	scenario("", "0s crash svc for=1s")
	p.gyre("run s.txt", command.ExitOK, "POST /users 200: 1")
	scenario("", "0s crash svc for=1s\n1s cut svc->c1 for=1m")
	p.gyre("run s.txt", command.ExitInconclusive, "the setup has failed")
	scenario("", "faults none\nrounds 1")
	p.gyre("fuzz s.txt --seeds 1..1", command.ExitInconclusive, "no write was read back after a fault")
	scenario("", "backoff up to 5s\n2s wipe svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated the service recovers")

	scenario("BUG=sync", "faults none\nrounds 4\n2500ms unplug svc for=1s")
	p.gyre("fuzz s.txt --seeds 1..1 --failfast", command.ExitViolated, "-> 200 OK requests.hurl:18")
	found, err := os.ReadFile(filepath.Join(p.dir, "s-found.txt"))
	check.Must(t, err)
	if !strings.Contains(string(found), "\nrounds 1\n") || !strings.Contains(string(found), "\nomit c") {
		t.Errorf("the workload is not shrunk:\n%s", found)
	}
	p.gyre("replay s-found.txt --no-explain", command.ExitViolated, "no write is lost: note [faults: unplug]")

	p.write("requests.hurl", "GET {{service}}/notes/a\nHTTP 200\n")
	p.gyre("run s.txt", command.ExitBadUsage, `requests.hurl:1: GET /notes/a gets 401 "", but expects HTTP 200`)
}

func TestInterleavedHandlersRace(t *testing.T) {
	p, scenario := notesProject(t)
	scenario("", "interleave svc")
	p.gyre("run s.txt --twice", command.ExitOK, "claims had one winner")
	scenario("BUG=race", "rounds 1")
	p.gyre("run s.txt", command.ExitOK, "claims had one winner")
	scenario("BUG=race", "rounds 1\ninterleave svc")
	p.gyre("run s.txt", command.ExitViolated, "on svc at main.go:")
}

const notesByName = "# gyre: write note\nPUT {{service}}/notes/{{unique}}\nHTTP 200\n" +
	"# gyre: read note\nGET {{service}}/notes/{{unique}}\nHTTP 200\n"

// refusingService keeps notes in files. With LOCK it takes a lock file that a crash leaves behind, and with QUOTA it
// has room for eight notes.
const refusingService = `package main

import (
	"net/http"
	"os"
)

func main() {
	os.Mkdir("notes", 0o777)
	isLocked := os.Getenv("LOCK") != "" && os.Mkdir("lock", 0o777) != nil
	http.HandleFunc("PUT /notes/{id}", func(w http.ResponseWriter, r *http.Request) {
		notes, _ := os.ReadDir("notes")
		if isLocked || os.Getenv("QUOTA") != "" && len(notes) >= 8 || os.WriteFile("."+r.URL.Path, nil, 0o666) != nil {
			w.WriteHeader(http.StatusConflict)
		}
	})
	http.Handle("GET /notes/", http.FileServer(http.Dir(".")))
	panic(http.ListenAndServe(":8080", nil))
}
`

func TestServiceRecoversOnlyIfItTakesWritesAgain(t *testing.T) {
	p, scenario := notesProject(t)
	p.write("main.go", refusingService)
	p.write("requests.hurl", notesByName)
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	scenario("LOCK=1", "1500ms crash svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "without faults it is acknowledged")
	scenario("LOCK=1", "client-model 1\n1500ms crash svc for=1s")
	p.gyre("run s.txt", command.ExitOK, "409:")
	scenario("QUOTA=1", "5500ms crash svc for=1s")
	p.gyre("run s.txt", command.ExitOK, "PUT /notes/{unique} ceases to be acknowledged even without faults")
	scenario("QUOTA=1", "quota none\n5500ms crash svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated the service recovers")
	scenario("QUOTA=1 LOCK=1", "rounds 2\n5500ms crash svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated the service recovers")
}

// preparedService needs a directory that its command migrate creates, and a line in a file for each start, which its
// command announce writes.
const preparedService = `package main

import (
	"log"
	"net/http"
	"os"
)

func main() {
	var config *struct{ dir string }
	if dir := os.Getenv("DIR"); dir != "" {
		config = &struct{ dir string }{dir}
	}
	var err error
	switch dir := config.dir; os.Args[len(os.Args)-1] {
	case "migrate":
		err = os.Mkdir(dir, 0o777)
	case "announce":
		err = os.WriteFile(dir+"/starting", nil, 0o666)
	default:
		http.HandleFunc("PUT /notes/{id}", func(w http.ResponseWriter, r *http.Request) {
			os.WriteFile("."+r.URL.Path, nil, 0o666)
		})
		http.Handle("GET /notes/", http.FileServer(http.Dir(".")))
		if err = os.Remove(dir + "/starting"); err == nil {
			err = http.ListenAndServe(":8080", nil)
		}
	}
	if err != nil {
		log.Print(err)
		if usage := os.Getenv("USAGE"); usage != "" {
			println(usage)
		}
		os.Exit(1)
	}
}
`

func TestStepsRunBeforeTheService(t *testing.T) {
	p, scenario := notesProject(t)
	p.write("main.go", preparedService)
	p.write("requests.hurl", notesByName)
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	const steps = "before svc once runs ./notes migrate\nbefore svc runs ./notes announce\n"
	scenario("DIR=notes", steps+"assume it rains\n1500ms crash svc for=1s\n3500ms stop svc for=1s")
	p.gyre("run s.txt --twice", command.ExitOK, "the scenario assumes that it rains")
	scenario("DIR=notes", steps+"1500ms wipe svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated no write is lost")
	scenario("DIR=notes", strings.Replace(steps, " once", "", 1)+"backoff up to 5s\n1500ms crash svc for=1s")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "mkdir notes: file exists")
	scenario("DIR=notes", strings.Replace(steps, "svc runs", "svc once runs", 1)+"1500ms crash svc for=1s")
	p.gyre("trace s.txt", command.ExitOK, "exit, back in 30s")
	scenario("DIR=none USAGE=Usage:", "")
	p.gyre("run s.txt", command.ExitInconclusive, "remove none/starting")
	scenario("", "expect never runtime error")
	p.gyre("run s.txt", command.ExitInconclusive, "nil pointer dereference")
	p.write("s.txt", "host svc every 2s runs DIR=none ./notes\nsettle 5s\nexpect set\n")
	p.gyre("run s.txt", command.ExitInconclusive, "the service does not start")
}

// cardService keeps each card in a file. With BUG=race an update saves both fields as it has read them, and
// with BUG=sync a delete is not synced.
const cardService = `package main

import (
	"encoding/json"
	"net/http"
	"os"
	"sync"
	"time"
)

func flush(path string) {
	if f, err := os.Open(path); err == nil {
		f.Sync()
		f.Close()
	}
}

func main() {
	var mu sync.Mutex
	http.HandleFunc("/cards/{id}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		name, card := r.PathValue("id"), map[string]string{}
		data, err := os.ReadFile(name)
		json.Unmarshal(data, &card)
		switch {
		case err != nil && r.Method != "POST":
			w.WriteHeader(http.StatusNotFound)
		case r.Method == "GET":
			w.Write(data)
		case r.Method == "DELETE":
			if os.Remove(name); os.Getenv("BUG") != "sync" {
				flush(".")
			}
		default:
			if os.Getenv("BUG") == "race" {
				mu.Unlock()
				time.Sleep(10 * time.Millisecond)
				mu.Lock()
			}
			json.NewDecoder(r.Body).Decode(&card)
			data, _ = json.Marshal(card)
			os.WriteFile("new", data, 0o666)
			flush("new")
			os.Rename("new", name)
			flush(".")
		}
	})
	panic(http.ListenAndServe(":8080", nil))
}
`

const cardRequests = `# gyre: write card
POST {{host}}/cards/{{unique}}
{"key": "{{newUuid}}"}
HTTP 200

# gyre: update card title
PATCH {{host}}/cards/{{unique}}
{"title": "{{value}}"}
HTTP 200

# gyre: update card text
PATCH {{host}}/cards/{{unique}}
{"text": "{{value}}"}
HTTP 200

# gyre: read card
GET {{host}}/cards/{{unique}}
HTTP 200
[Captures]
title: jsonpath "$.title"
text: jsonpath "$.text"
[Asserts]
jsonpath "$[?length(@) == 36]" isUuid

# gyre: delete card
DELETE {{host}}/cards/{{unique}}
HTTP 200
`

func TestUpdatesAndDeletesAreChecked(t *testing.T) {
	p, _ := notesProject(t)
	p.write("main.go", cardService)
	p.write("requests.hurl", cardRequests)
	p.gyre("build -ldflags=-w -o cards .", command.ExitOK, "")
	scenario := func(bug string) {
		p.write("s.txt", "host svc every 2s runs BUG="+bug+" ./cards\n"+
			"client c1 sends requests.hurl to http://svc:8080 with host={{service}}\n"+
			"1500ms unplug svc for=1s\nsettle 2s\n")
	}
	scenario("none")
	p.gyre("run s.txt --twice", command.ExitOK, "deletes read back")
	scenario("race")
	p.gyre("run s.txt", command.ExitViolated, "violated no update is lost")
	scenario("sync")
	p.gyre("run s.txt", command.ExitViolated, "violated a deleted object stays gone")
}

// forgetfulReplica tells the hosts in PEERS of each note, but only once.
const forgetfulReplica = `package main

import (
	"net/http"
	"os"
	"strings"
	"time"
)

func main() {
	os.Mkdir("notes", 0o777)
	peers := http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	http.HandleFunc("/notes/", func(w http.ResponseWriter, r *http.Request) {
		os.WriteFile("."+r.URL.Path, nil, 0o666)
		for _, peer := range strings.Fields(os.Getenv("PEERS")) {
			if r.Method == "PUT" {
				go peers.Post("http://"+peer+r.URL.Path, "", nil)
			}
		}
	})
	http.Handle("GET /notes/", http.FileServer(http.Dir(".")))
	panic(http.ListenAndServe(":80", nil))
}
`

func TestOnlyReplicasMustAgree(t *testing.T) {
	p, _ := notesProject(t)
	p.write("main.go", forgetfulReplica)
	p.write("requests.hurl", notesByName)
	p.gyre("build -ldflags=-w -o notes .", command.ExitOK, "")
	scenario := func(peers, line string) {
		p.write("s.txt", "host n1,n2 runs PEERS='"+peers+"' ./notes\nclient c1 sends requests.hurl to http://n1\n"+
			"client c2 sends requests.hurl to http://n2\n"+line+"\n500ms cut n1 | n2 for=2s\nsettle 1s\n")
	}
	scenario("n1 n2", "")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated replicas agree in the end")
	scenario("n2", "")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated replicas agree in the end")
	scenario("", "expect linearizable")
	p.gyre("run s.txt", command.ExitOK, "not compared")
	scenario("", "replicas http://n1..n2")
	p.gyre("run s.txt --no-explain", command.ExitViolated, "missing")
}
