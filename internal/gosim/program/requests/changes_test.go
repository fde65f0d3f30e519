package requests

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/testkit/check"
)

const changingWorkload = `# gyre: write card
POST {{service}}/cards?name={{unique}}
HTTP 200
[Captures]
id: body

# gyre: update card title
PATCH {{service}}/cards/{{id}}?title={{value}}
HTTP 200

# gyre: update card text
PATCH {{service}}/cards/{{id}}?text={{value}}
HTTP 200

# gyre: read card
GET {{service}}/cards/{{id}}
HTTP 200
[Captures]
title: regex "title:(\\w+)"
text: regex "text:(\\w+)"

# gyre: delete card
DELETE {{service}}/cards/{{id}}
HTTP 200

GET {{service}}/cards/{{id}}
HTTP 404

# gyre: list card complete
GET {{service}}/cards
HTTP 200
[Captures]
card: body split "map"
`

// A board keeps cards under IDs that it reuses, as SQLite does. Unless it stays up, it is down from 4.5s until 7s.
type board struct {
	trait   string
	began   time.Time
	staysUp bool

	mu       sync.Mutex
	cards    map[int]map[string]string
	previous map[int]map[string]string // what a crash or a slow replica brings back
	changed  map[int]time.Time
	crashed  bool
}

func (b *board) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Millisecond)
	age := time.Since(b.began)
	if age > 4500*time.Millisecond && age < 7*time.Second && !b.staysUp {
		b.crash()
		return nil, errors.New("refused")
	}
	w := httptest.NewRecorder()
	isChange := r.Method == http.MethodPatch || r.Method == http.MethodDelete
	switch {
	case b.trait == "applies "+r.Method+" late" && age < 4*time.Second:
		time.AfterFunc(5*time.Second, func() { b.serve(w, r) })
		return nil, io.EOF
	case b.trait == "drops requests" && isChange && age < 4*time.Second:
		return nil, io.EOF
	case b.trait == "cannot "+r.Method+" again" && age > 7*time.Second:
		w.WriteHeader(http.StatusConflict)
	default:
		b.serve(w, r)
	}
	return w.Result(), nil
}

func (b *board) crash() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, old := range b.previous {
		if isDeleted := b.cards[id] == nil; !b.crashed && old != nil &&
			(b.trait == "forgets updates" && !isDeleted || b.trait == "forgets deletes" && isDeleted) {
			b.cards[id] = old
		}
	}
	b.crashed = true
}

func (b *board) serve(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	id, _ := strconv.Atoi(path.Base(r.URL.Path))
	card := maps.Clone(b.cards[id])
	if r.Method == http.MethodGet && b.trait == "lags" && time.Since(b.changed[id]) < 2*time.Second {
		card = b.previous[id]
	}
	switch {
	case r.Method == http.MethodPost:
		for id = 1; b.cards[id] != nil || b.trait == "forgets deletes" && b.previous[id] != nil; id++ {
		}
		card = map[string]string{}
		fmt.Fprint(w, id)
	case id == 0:
		fmt.Fprint(w, b.cards)
		return
	case card == nil && b.trait == "has no 404":
		http.Error(w, "sql: no rows", http.StatusInternalServerError)
		return
	case card == nil:
		w.WriteHeader(http.StatusNotFound)
		return
	case r.Method == http.MethodGet:
		fmt.Fprint(w, card)
		return
	case r.Method == http.MethodDelete:
		card = nil
	case b.trait == "saves whole rows":
		b.mu.Unlock()
		time.Sleep(time.Millisecond)
		b.mu.Lock()
	case b.trait == "replaces cards":
		card = map[string]string{"name": card["name"]}
	}
	for field := range r.URL.Query() {
		card[field] = r.FormValue(field)
	}
	b.previous[id], b.cards[id], b.changed[id] = b.cards[id], card, time.Now()
}

func sendChanges(t *testing.T, trait string, isDryRun bool, replacements ...string) *Checker {
	return sendTo(t, strings.NewReplacer(replacements...).Replace(changingWorkload), isDryRun, func() http.RoundTripper {
		return &board{
			trait: trait, began: time.Now(), staysUp: isDryRun, cards: map[int]map[string]string{},
			previous: map[int]map[string]string{}, changed: map[int]time.Time{},
		}
	})
}

func TestOnlyLostUpdatesAndUndoneDeletesViolate(t *testing.T) {
	eventual := []string{"read card", "read card within=3s"}
	for _, c := range []struct {
		trait        string
		replacements []string
		want         string
	}{
		{trait: "is correct"},
		{trait: "drops requests"},
		{trait: "applies PATCH late"},
		{trait: "applies DELETE late"},
		{"lags", eventual, ""},
		{"has no 404", []string{"read card", `read card absent=500:"no rows"`, "HTTP 404", "HTTP 500"}, ""},
		{"has no 404", nil, "waits: f:16: GET /cards/{id} gets 500"},
		{trait: "saves whole rows", want: "in card u01r0001x, although line "},
		{trait: "forgets updates", want: UpdatesStay + ": f:16: GET /cards/{id} finds the original "},
		{"forgets updates", eventual, UpdatesStay},
		{"forgets deletes", nil, DeletesStay + ": f:30: GET /cards finds card u01r0001x, although line 23 deletes it"},
		{"forgets deletes", []string{"read card", "read card within=3s", "# gyre: list card complete", "#"}, DeletesStay},
		{trait: "cannot PATCH again", want: "refuses: f:12: PATCH /cards/{id} gets 409"},
		{trait: "cannot DELETE again", want: "refuses: f:23: DELETE /cards/{id} gets 409"},
	} {
		got := verdict(sendChanges(t, c.trait, false, c.replacements...))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("a service that %s, with %q: got %q, want %q", c.trait, c.replacements, got, c.want)
		}
	}
}

func TestViolationListsTheRequestsThatContradictEachOther(t *testing.T) {
	violations := sendChanges(t, "forgets deletes", false).Violations()
	var got []string
	for _, line := range violations[0].Lines {
		_, request, _ := strings.Cut(line, "  c  ")
		got = append(got, request)
	}
	check.Equal(t, "requests", got, []string{
		"f:2: POST /cards creates it", "f:23: DELETE /cards/{id} deletes it", "f:16: GET /cards/{id} misses it",
		"f:30: GET /cards misses it", "f:30: GET /cards finds it",
	})
}

func TestDryRunFindsMistakesInChanges(t *testing.T) {
	for _, c := range []struct {
		trait        string
		replacements []string
		want         string
	}{
		{trait: "is correct"},
		{"lags", []string{"read card", "read card within=3s", "HTTP 404", "HTTP *"}, ""},
		{"replaces cards", nil, "in which the capture title must have u01r0001xv1x"},
		{"is correct", []string{`"text:`, `"other:`}, "in which the capture text must have"},
		{"is correct", []string{"DELETE", "GET"}, "after the delete"},
		{"has no 404", nil, "absent="},
	} {
		got := ""
		for _, m := range sendChanges(t, c.trait, true, c.replacements...).Mismatches {
			got += m.Text + "\n"
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("a service that %s, with %q: got %q, want %q", c.trait, c.replacements, got, c.want)
		}
	}
}

func TestChangesThatAreNeverReadBackGiveNoVerdict(t *testing.T) {
	c := sendChanges(t, "is correct", false)
	files, tally := []*hurl.File{c.File}, c.Tally()
	why, _ := tally.Lacks(files, true)
	check.Equal(t, "with both", why, "")
	tally.Deletes = 0
	why, _ = tally.Lacks(files, true)
	check.Equal(t, "without deletes", why, "no delete was read back")
	tally.Updates = 0
	why, _ = tally.Lacks(files, true)
	check.Equal(t, "without updates", why, "no update was read back")
}
