package eventlog

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// TestEncodeDecodeRoundTrip: an event that is written is read back as it was, with today's names and with the earlier ones.
func TestEncodeDecodeRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := randomEvent(t)
		before := rapid.Bool().Draw(t, "before")
		line := want.Append(nil, before)
		have, err := Decode(line)
		if diff := cmp.Diff(want, have); err != nil || diff != "" {
			t.Fatalf("%v: %s%s", err, line, diff)
		}
	})
}

// TestDecodeAcceptsAnyFieldOrder: the fields of an event may stand in any order, for some tools sort them by name.
func TestDecodeAcceptsAnyFieldOrder(t *testing.T) {
	fields := []string{`"namespace":"entityChange"`, `"timestamp":"2026-12-17T07:14:00Z"`, `"event_src_id":"ctrl1"`,
		`"eventType":"created"`, `"entityType":"apiSessions"`, `"finalState":{"id":"s"}`}
	rapid.Check(t, func(t *rapid.T) {
		line := "{" + strings.Join(rapid.Permutation(fields).Draw(t, "fields"), ",") + "}"
		if e, err := Decode([]byte(line)); err != nil || e.Time.IsZero() {
			t.Fatalf("%v: %+v\n%s", err, e, line)
		}
	})
}

// randomEvent returns a valid event with all fields that its kind has.
func randomEvent(t *rapid.T) Event {
	word := rapid.StringMatching(`[a-zA-Z0-9.\-"\\ é\n]{1,12}`)
	maybe := rapid.OneOf(word, rapid.Just(""))
	e := Event{
		Kind:       Kind(rapid.IntRange(int(Ignored)+1, len(forms)-1).Draw(t, "kind")),
		Time:       time.Unix(rapid.Int64Range(1e9, 4e9).Draw(t, "s"), rapid.Int64Range(0, 999_999_999).Draw(t, "ns")).UTC(),
		Controller: maybe.Draw(t, "controller"),
	}
	terminator := func() Terminator {
		return Terminator{Service: word.Draw(t, "service"), Router: word.Draw(t, "router"), Host: maybe.Draw(t, "host"),
			Instance: maybe.Draw(t, "instance"), Precedence: maybe.Draw(t, "precedence"), Cost: rapid.Uint64Max(1e6).Draw(t, "cost")}
	}
	switch e.Kind {
	case Created, Updated, Deleted:
		e.Change, e.ID, e.Name = word.Draw(t, "change"), word.Draw(t, "id"), maybe.Draw(t, "name")
		e.Index = rapid.Uint64Max(1e12).Draw(t, "index")
		e.Author = Author{word.Draw(t, "author"), maybe.Draw(t, "by"), maybe.Draw(t, "by name")}
		e.Source, e.Method, e.Version = word.Draw(t, "source"), maybe.Draw(t, "method"), maybe.Draw(t, "version")
		e.Entity = rapid.SampledFrom([]string{Terminators, "services", "servicePolicies"}).Draw(t, "entity")
		e.SDK = rapid.SampledFrom([]string{"", "ziti-sdk-golang v1.2.3"}).Draw(t, "sdk")
		if e.Entity == Terminators {
			e.Terminator = terminator()
			e.Terminator.Binding = maybe.Draw(t, "binding")
		}
	case Committed:
		e.Change = word.Draw(t, "change")
	case TerminatorCreated, TerminatorUpdated, TerminatorDeleted, TerminatorOnline, TerminatorOffline:
		e.Entity, e.ID, e.Terminator = Terminators, word.Draw(t, "id"), terminator()
	case RouterOnline, RouterOffline:
		e.Entity, e.ID = "routers", word.Draw(t, "id")
	case Connected:
		e.Entity, e.ID, e.Address = word.Draw(t, "entity"), word.Draw(t, "id"), maybe.Draw(t, "address")
	case LoggedIn:
		e.Entity, e.ID = "identities", word.Draw(t, "id")
	case HostOnline, HostOffline:
		e.Entity, e.ID = "identities", word.Draw(t, "id")
	case BindAsked:
		e.Entity, e.ID, e.Terminator.Service = "identities", word.Draw(t, "id"), word.Draw(t, "service")
	case CircuitCreated, CircuitFailed:
		e.ID, e.Cause = maybe.Draw(t, "id"), maybe.Draw(t, "cause")
		e.Terminator = Terminator{Service: word.Draw(t, "service"), Instance: maybe.Draw(t, "instance")}
	case HasLeader, PeerConnected, PeerDisconnected:
		e.Entity, e.ID = "controllers", word.Draw(t, "id")
	}
	return e
}

// TestBadLinesGiveSpecificErrors: each bad line gives the error that says what is wrong with it.
func TestBadLinesGiveSpecificErrors(t *testing.T) {
	const good = `{"namespace":"entityChange","timestamp":"2026-12-17T06:32:29Z","eventId":"e","eventType":"deleted",` +
		`"entityType":"terminators","initialState":{"id":"t","service":"s","router":"r"},"finalState":null}`
	if e, err := Decode([]byte(good)); err != nil || e.Kind != Deleted || e.Terminator.Router != "r" {
		t.Fatal(e, err)
	}
	for _, c := range []struct {
		name, line string
		want       error
	}{
		{"empty", "", ErrForeign},
		{"text", "level=info msg=started", ErrForeign},
		{"log of a controller", `{"level":"info","msg":"created terminator","time":"2026-12-17T06:32:29Z"}`, ErrForeign},
		{"cut", good[:len(good)/2], ErrBroken},
		{"cut after a brace", good[:strings.Index(good, "}")+1], ErrBroken},
		{"two lines without a break", good + good, ErrBroken},
		{"wrong time", strings.Replace(good, "2026-12", "2026-13", 1), ErrInvalid},
		{"a clock that is not set", strings.Replace(good, "2026", "0001", 1), ErrInvalid},
		{"the far future", strings.Replace(good, "2026", "9999", 1), ErrInvalid},
		{"time as a small number", strings.Replace(good, `"2026-12-17T06:32:29Z"`, "1797", 1), ErrInvalid},
		{"month and day in doubt", strings.Replace(good, "2026-12-17T", "12/11/2026 ", 1), ErrInvalid},
		{"router as a number", strings.Replace(good, `"router":"r"`, `"router":1`, 1), ErrInvalid},
		{"type as a number", strings.Replace(good, `"eventType":"deleted"`, `"eventType":1`, 1), ErrInvalid},
		{"no type of entity", strings.Replace(good, `"entityType":"terminators",`, "", 1), ErrInvalid},
		{"states that are texts", strings.Replace(good, `"finalState":null`, `"finalState":"none"`, 1), ErrBroken},
	} {
		if e, err := Decode([]byte(c.line)); !errors.Is(err, c.want) {
			t.Errorf("%s: have %+v, %v, want %v", c.name, e, err, c.want)
		}
	}
}

// TestDecodeExportedTimeFormats: databases and scripts write a time in other ways than OpenZiti.
func TestDecodeExportedTimeFormats(t *testing.T) {
	want := time.Date(2026, 12, 17, 7, 14, 0, 5e7, time.UTC)
	for _, text := range []string{
		"2026-12-17T07:14:00.05Z", "2026-12-17T08:14:00.050+01:00", "2026-12-17T07:14:00.050+0000", "2026-12-17 07:14:00.05",
		"2026-12-17 07:14:00.050 +00:00", "2026-12-17 07:14:00,050 UTC", "2026/12/17 12:44:00.05+0530", "2026-12-17 06:14:00.05-01",
		"2026-12-17t07:14:00.05z", "1797491640050", "1797491640050000", "1797491640050000000", "/Date(1797491640050)/",
		`\/Date(1797491640050+0100)\/`, "Dec 17, 2026 @ 07:14:00.050",
	} {
		line := strings.ReplaceAll(`{"namespace":"router","event_type":"router-online","timestamp":"T","router_id":"r"}`, "T", text)
		if e, err := Decode([]byte(line)); err != nil || !e.Time.Equal(want) {
			t.Errorf("%s: %s, %v", text, e.Time, err)
		}
	}
}

// TestDecodeToleratesUnknownEventsAndFields: other lines of the log, unknown fields and another order of the fields are no errors.
func TestDecodeToleratesUnknownEventsAndFields(t *testing.T) {
	for _, line := range []string{
		`{"namespace":"usage.v3","timestamp":5}`,
		`{"namespace":"something new","event_type":["x"]}`,
		`{"namespace":"cluster","eventType":"members.changed","timestamp":"2026-12-17T06:32:29Z"}`,
		`{"namespace":"usage.v3","timestamp":"2026-12-17T06:32:29Z","more":` + strings.Repeat("[", 1e5) + `}`,
	} {
		if e, err := Decode([]byte(line)); err != nil || e.Kind != Ignored {
			t.Errorf("%s: have %+v, %v", line, e, err)
		}
	}
	const sorted = `{"entityType":"terminators","eventId":"e","eventType":"updated","finalState":{"cost":2,"id":"t",` +
		`"new":[{"a":1}],"router":"r","service":"s"},"initialState":{"cost":1,"id":"t","router":"r","service":"s"},` +
		`"metadata":{"raft_index":7},"namespace":"entityChange","timestamp":"2026-12-17T08:32:29+02:00"}`
	e, err := Decode([]byte(sorted))
	want := Event{Kind: Updated, Time: time.Date(2026, 12, 17, 6, 32, 29, 0, time.UTC), Change: "e", Index: 7,
		Entity: Terminators, ID: "t", Terminator: Terminator{Service: "s", Router: "r", Cost: 2}}
	if diff := cmp.Diff(want, e); err != nil || diff != "" {
		t.Fatal(err, diff)
	}
}

// BenchmarkDecode reads a create of a terminator and its commit, the most frequent lines of a log that matters.
func BenchmarkDecode(b *testing.B) {
	lines := [][]byte{
		[]byte(`{"namespace":"entityChange","event_src_id":"ctrl1","timestamp":"2026-12-17T06:32:31.237516835Z","eventId":"6d7f2fe6-ca4a-40f0-98a8-97da476ed567","eventType":"created","metadata":{"author":{"type":"router","id":"7osyEHVdT","name":"er1"},"raft_index":54,"source":{"type":"ctrl.channel","localAddr":"127.0.0.1:6262","remoteAddr":"127.0.0.1:51220","method":"tunnel.create.terminator.v2"},"version":"v2.1.0"},"entityType":"terminators","isParentEvent":false,"initialState":null,"finalState":{"id":"1g1XcfPUMNOugudCAh6JJG","createdAt":"2026-12-17T06:31:50.488167135Z","updatedAt":"2026-12-17T06:31:50.488167135Z","tags":{},"isSystem":true,"service":"4c6u5Rt9q55ajp2NbMGDMC","router":"7osyEHVdT","binding":"tunnel","address":"1g1XcfPUMNOugudCAh6JJG","instanceId":"","instanceSecret":null,"cost":0,"precedence":"default","peerData":null,"hostId":"7osyEHVdT","savedPrecedence":null,"sourceCtrl":"ctrl1"}}`),
		[]byte(`{"namespace":"entityChange","event_src_id":"ctrl1","timestamp":"2026-12-17T06:32:31.238516835Z","eventId":"6d7f2fe6-ca4a-40f0-98a8-97da476ed567","eventType":"committed"}`),
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := Decode(lines[i%2]); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "lines/s")
}
