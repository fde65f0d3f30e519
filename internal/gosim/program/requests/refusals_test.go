package requests

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/testkit/check"
)

// An attempt is a request for a key that is not a read.
type attempt struct {
	method, node string
	at, created  time.Duration
	deletes      int // of the key so far
}

// A pickyStore has the same keys at all nodes. Its policy returns the status with which to refuse an attempt, or else
// accept or loseAnswer.
type pickyStore struct {
	policy func(attempt) int
	began  time.Time

	mu      sync.Mutex
	values  map[string]string
	created map[string]time.Duration
	deletes map[string]int
}

const accept, loseAnswer = 0, -1

func (s *pickyStore) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	w, key, now, status := httptest.NewRecorder(), r.URL.Path, time.Since(s.began), accept
	if r.Method == http.MethodPost {
		s.created[key] = now
	}
	if r.Method != http.MethodGet {
		status = s.policy(attempt{r.Method, r.URL.Host, now, s.created[key], s.deletes[key]})
	}
	switch {
	case status > 0:
		w.WriteHeader(status)
	case s.values[key] == "" && r.Method != http.MethodPost:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		fmt.Fprint(w, s.values[key])
	case r.Method == http.MethodDelete:
		s.deletes[key]++
		delete(s.values, key)
	case r.FormValue("v") != "":
		s.values[key] = r.FormValue("v")
	}
	if status == loseAnswer {
		return nil, io.EOF
	}
	return w.Result(), nil
}

func sendToPickyStore(t *testing.T, text string, system client.System, policy func(attempt) int) string {
	system.IsFourthModel, system.IsFifthModel = true, true
	return verdict(sendWith(t, text, false, system, func() http.RoundTripper {
		return &pickyStore{
			policy: policy, began: time.Now(), values: map[string]string{}, created: map[string]time.Duration{},
			deletes: map[string]int{},
		}
	}))
}

func answerIf(condition bool, status int) int {
	if condition {
		return status
	}
	return accept
}

func TestRefusalsOfEveryDegreeShowUnlessTheyEnd(t *testing.T) {
	const crash = 4500 * time.Millisecond
	one, shards := client.System{Nodes: clusterNodes[:1]}, client.System{Nodes: clusterNodes}
	replicas := client.System{Nodes: clusterNodes, Replicas: clusterNodes}
	isOlder := func(a attempt) bool { return a.created < crash && a.at > crash }
	isOlderOnB := func(a attempt) bool { return isOlder(a) && a.node == "b" }
	for _, c := range []struct {
		degree  string
		system  client.System
		refuses func(attempt) bool
		want    string
	}{
		{"objects older than a crash", one, isOlder, OfOldObject + " gets"},
		{"those on one shard", shards, isOlderOnB, OfOldObject + " gets"},
		{"those on all replicas", replicas, isOlder, OfOldObject + " gets"},
		{"old objects from the start", one, func(a attempt) bool { return a.at > a.created+time.Second }, OfOldObject + " gets"},
		{"all objects after a crash", one, func(a attempt) bool { return a.at > crash }, "gets"},
		{"all objects from the start", one, func(attempt) bool { return true }, "gets"},
		{"one replica, like a follower", replicas, isOlderOnB, ""},
		{"for a while", one, func(a attempt) bool { return isOlder(a) && a.at < 19*time.Minute }, ""},
	} {
		for _, method := range []string{http.MethodPut, http.MethodDelete} {
			for _, status := range []int{404, 409, 500} {
				got := sendToPickyStore(t, keyWorkload, c.system, func(a attempt) int {
					return answerIf(a.method == method && c.refuses(a), status)
				})
				want := fmt.Sprintf("%s /{unique} %s %d", method, c.want, status)
				if c.want == "" && got != "" || c.want != "" && !strings.Contains(got, want) {
					t.Errorf("%d to %s, %s: got %q", status, method, c.degree, got)
				}
			}
		}
	}
}

func TestRightRefusalsOfOldObjectsDoNotShow(t *testing.T) {
	one := client.System{Nodes: clusterNodes[:1]}
	var next time.Duration
	check.Equal(t, "a rate limit", sendToPickyStore(t, keyWorkload, one, func(a attempt) int {
		switch {
		case a.at < a.created+time.Second:
		case a.at < next:
			return http.StatusTooManyRequests
		default:
			next = a.at + time.Minute
		}
		return accept
	}), "")

	archiving := strings.Replace(keyWorkload, "# gyre: delete", "PATCH {{service}}/{{unique}}\nHTTP 200\n# gyre: delete", 1)
	check.Equal(t, "a delete that needs a failed request", sendToPickyStore(t, archiving, one, func(a attempt) int {
		isAffected := a.method == http.MethodPatch || a.method == http.MethodDelete
		return answerIf(isAffected && a.created < 4*time.Second, http.StatusConflict)
	}), "")
}

func TestDeleteIsRepeatedIfItsAnswerIsLostAndItsIDIsNotReused(t *testing.T) {
	byID := func(id string) string {
		return strings.NewReplacer("first\nHTTP 200", "first\nHTTP 200\n[Captures]\nid: "+id,
			"DELETE {{service}}/{{unique}}", "DELETE {{service}}/{{unique}}?id={{id}}").Replace(keyWorkload)
	}
	for _, c := range []struct {
		name, text string
		created    time.Duration // the key whose delete loses its answer
		repeats    int
	}{
		{"a new object", keyWorkload, 0, 1},
		{"an old object", keyWorkload, time.Second, 1},
		{"the last round", keyWorkload, 12 * time.Second, 1},
		{"no lost answer", keyWorkload, time.Hour, 0},
		{"an ID that recurs", byID("status"), 0, 0},
	} {
		for _, stops := range []bool{false, true} {
			repeats := 0
			got := sendToPickyStore(t, c.text, client.System{Nodes: clusterNodes[:1]}, func(a attempt) int {
				if a.method == http.MethodDelete && a.deletes > 0 {
					repeats++
				} else if a.method == http.MethodDelete && a.created.Truncate(time.Second/4) == c.created {
					return loseAnswer
				}
				return answerIf(stops && repeats > 0, http.StatusServiceUnavailable)
			})
			if repeats != c.repeats || (got != "") != (stops && c.repeats > 0) {
				t.Errorf("%s, and a store that stops (%t): %d repeats, and %q", c.name, stops, repeats, got)
			}
		}
	}
}

const rowWorkload = `# gyre: write row
POST {{service}}/?v={{unique}}
HTTP 200
[Captures]
id: body

# gyre: read row
GET {{service}}/{{id}}
HTTP 200
[Asserts]
body == "{{unique}}"

# gyre: delete row
DELETE {{service}}/{{id}}
HTTP 200
`

// A rowStore numbers its rows, and loses the answer to its first delete. After a delete of a missing row, or of the
// row of another client, it serves nothing.
type rowStore struct {
	ids string // how it chooses them

	mu       sync.Mutex
	rows     []string // "" if deleted
	deletes  int
	isBroken bool
}

func (s *rowStore) RoundTrip(r *http.Request) (*http.Response, error) {
	const foreign = "of another client"
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	w := httptest.NewRecorder()
	switch id, _ := strconv.Atoi(r.URL.Path[1:]); {
	case s.isBroken:
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.Method == http.MethodPost:
		id = slices.Index(s.rows, "")
		if id < 0 || s.ids != "fills gaps" {
			id, s.rows = len(s.rows), append(s.rows, "")
		}
		s.rows[id] = r.FormValue("v")
		fmt.Fprint(w, id)
	case r.Method == http.MethodDelete:
		s.isBroken, s.rows[id] = s.rows[id] == "" || s.rows[id] == foreign, ""
		if s.ids == "gives them to others" {
			s.rows[id] = foreign
		}
		s.deletes++
		if s.deletes == 1 {
			return nil, io.EOF
		}
	case s.rows[id] == "":
		w.WriteHeader(http.StatusNotFound)
	default:
		fmt.Fprint(w, s.rows[id])
	}
	return w.Result(), nil
}

func TestDeleteByNumberIsRepeatedOnlyIfItCannotReachAnotherObject(t *testing.T) {
	system := client.System{Nodes: clusterNodes[:1]}
	system.IsFourthModel, system.IsFifthModel = true, true
	for ids, repeats := range map[string]bool{"counts": true, "fills gaps": false, "gives them to others": false} {
		s := &rowStore{ids: ids}
		got := verdict(sendWith(t, rowWorkload, false, system, func() http.RoundTripper { return s }))
		if s.isBroken != repeats || (got != "") != repeats {
			t.Errorf("a store that %s: broken is %t, and the verdict %q", ids, s.isBroken, got)
		}
	}
}
