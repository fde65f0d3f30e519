package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
)

// standIn answers as a controller does that knows the service web and two terminators. It refuses the first requests.
type standIn struct {
	refuse int
	asked  []string
}

func (s *standIn) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	data := "{}"
	switch filter := r.URL.Query().Get("filter"); {
	case s.refuse > 0:
		s.refuse--
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	case strings.HasSuffix(r.URL.Path, "/authenticate"):
		data = `{"token":"secret"}`
	case r.Header.Get("zt-session") != "secret":
		w.WriteHeader(http.StatusUnauthorized)
		return
	case filter == `name="web" limit none`:
		data = `[{"id":"id1","name":"web","key":"value"}]`
	case filter == `router="r" limit none`:
		data = `[{"id":"t1"},{"id":"t2"}]`
	case filter != "":
		data = `[]`
	case r.URL.Path == "/new":
		w.WriteHeader(http.StatusNotFound)
		return
	case strings.Contains(string(body), "wrong"):
		w.WriteHeader(http.StatusBadRequest)
		return
	default:
		s.asked = append(s.asked, fmt.Sprintf("%s %s %s", r.Method, strings.TrimPrefix(r.URL.Path, api), body))
	}
	fmt.Fprintf(w, `{"data":%s}`, data)
}

func TestOrdersAreResolvedAndRetried(t *testing.T) {
	t.Chdir(t.TempDir())
	first, second := &standIn{refuse: 1}, &standIn{}
	o := operator{tokens: map[string]string{}}
	for _, s := range []*standIn{first, second} {
		server := httptest.NewTLSServer(s)
		defer server.Close()
		o.client = *server.Client()
		o.controllers = append(o.controllers, strings.TrimPrefix(server.URL, "https://"))
	}
	for _, order := range []Order{
		{Method: "POST", Path: "service-policies", Body: json.RawMessage(`{"serviceRoles":["@{services/web}"]}`)},
		{Method: "PATCH", Path: "services/web", Body: json.RawMessage(`{"name":"mail"}`)},
		{Method: "DELETE", Path: `terminators?router="r"`},
		{Path: "services/web", SaveField: "key"},
		{Method: "POST", Path: "/new /old /older"}, // a 404, and only that, falls back to the next path
	} {
		if err := o.sendWithRetry(&order); err != nil {
			t.Errorf("%+v: %v", order, err)
		}
	}
	want := []string{
		`POST service-policies {"serviceRoles":["@id1"]}`, `PATCH services/id1 {"name":"mail"}`,
		"DELETE terminators/t1 ", "DELETE terminators/t2 ", "POST /old ",
	}
	if len(first.asked) > 0 || !slices.Equal(second.asked, want) {
		t.Errorf("the first controller, which refused, got %q\nthe second got %q", first.asked, second.asked)
	}
	if saved, err := os.ReadFile("web"); string(saved) != "value" {
		t.Errorf("saved %q, %v", saved, err)
	}
	err := o.sendWithRetry(&Order{Method: "POST", Path: "services", Body: json.RawMessage(`{"wrong":1}`)})
	if !errors.As(err, &rejectedError{}) {
		t.Errorf("a bad request is repeated: %v", err)
	}
}
