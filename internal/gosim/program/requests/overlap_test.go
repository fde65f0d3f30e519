package requests

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/program/requests/client"
)

// A cachedStore has rows behind a cache. It lets go of its lock at the step that gap names.
type cachedStore struct {
	gap         string
	mu          sync.Mutex
	rows, cache map[string]string
}

func (s *cachedStore) step(name string) {
	if s.gap == name {
		s.mu.Unlock()
		time.Sleep(7 * time.Millisecond)
		s.mu.Lock()
	}
}

func (s *cachedStore) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	w, key := httptest.NewRecorder(), r.URL.Path
	switch row := s.rows[key]; {
	case r.Method == http.MethodGet && s.cache[key] != "":
		fmt.Fprint(w, s.cache[key])
	case r.Method != http.MethodPost && row == "":
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet:
		s.step("fill")
		s.cache[key] = row
		fmt.Fprint(w, row)
	default:
		s.step(r.Method)
		delete(s.cache, key)
		s.step("invalidate")
		s.rows[key] = r.FormValue("v")
		fmt.Fprint(w, s.rows[key])
	}
	return w.Result(), nil
}

func TestOverlappingRequestsShowRaces(t *testing.T) {
	const captures = "HTTP 200\n[Captures]\na: regex \"^(\\\\w+),\"\nb: regex \",(\\\\w+)$\"\n"
	const replacing = "# gyre: write key\nPOST {{service}}/{{unique}}?v=a,b\n" + captures +
		"# gyre: update key a\nPUT {{service}}/{{unique}}?v={{value}},{{b}}\n" + captures +
		"# gyre: update key b\nPUT {{service}}/{{unique}}?v={{a}},{{value}}\n" + captures +
		"# gyre: read key\nGET {{service}}/{{unique}}\n" + captures
	for _, c := range []struct {
		gap, text string
		model     int
		want      string
	}{
		{"none", keyWorkload, 3, ""},
		{"PUT", keyWorkload, 3, DeletesStay},
		{"fill", keyWorkload, 3, UpdatesStay},
		{"fill", keyWorkload, 3, DeletesStay},
		{"invalidate", keyWorkload, 3, UpdatesStay},
		{"none", replacing, 3, ""},
		{"PUT", keyWorkload, 2, ""},
		{"none", replacing, 2, UpdatesStay},
	} {
		var system client.System
		if c.model == 3 {
			system = client.System{Nodes: []string{"http://a"}, FinalDeletes: []string{"key"}}
		}
		got := verdict(sendWith(t, c.text, false, system, func() http.RoundTripper {
			return &cachedStore{gap: c.gap, rows: map[string]string{}, cache: map[string]string{}}
		}))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("a gap at %s in model %d: got %q, want %q", c.gap, c.model, got, c.want)
		}
	}
}
