package finding

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/surroundings"
)

// fileOf returns the file that this release saves for o.
func fileOf(o Occurrence, reason string) Saved {
	return Saved{
		Source: Source{Path: o.Scope.Test, Package: o.Package},
		Record: Record{Cause: o.Cause, Scope: []Scope{o.Scope}, Accepted: reason},
	}
}

// with returns a copy of o that change has edited.
func with(o Occurrence, change func(*Occurrence)) Occurrence {
	o.Cause.Places = slices.Clone(o.Cause.Places)
	change(&o)
	return o
}

func byDefault(o *Occurrence) { o.Scope.ByDefault = true }
func elsewhere(o *Occurrence) { o.Package = "shop" }
func toV2(o *Occurrence)      { o.Cause.Places[0].Legacy = "example.com/m/v2/seats.book" }

func TestAcceptanceCoversNothingWider(t *testing.T) {
	row := inTest("TestA/1", "full")
	accepted, old := fileOf(row, "later"), fileOf(row, "later")
	old.Cause, old.Scope = parseLegacy(legacyText), nil
	oldInV2 := old
	oldInV2.Cause = old.Cause.WithPlacesMoved(strings.NewReplacer("/m/", "/m/v2/").Replace)
	noScope := accepted
	noScope.Scope = nil
	for _, c := range []struct {
		name  string
		file  Saved
		o     Occurrence
		known bool
		note  string
	}{
		{"the same", accepted, row, true, ""},
		{"a new module path", accepted, with(row, toV2), true, ""},
		{"another row", accepted, inTest("TestA/2", "full"), false, "accepted for TestA/1, but not for TestA/2"},
		{"its parent", accepted, inTest("TestA", "full"), false, "but not for TestA"},
		{"its child", accepted, inTest("TestA/1/x", "full"), false, "but not for TestA/1/x"},
		{"another message", accepted, inTest("TestA/1", "empty"), false, ""},
		{"another package", accepted, with(row, elsewhere), false, ""},
		{"now by default", accepted, with(row, byDefault), false, "passed under the default schedule"},
		{"no longer by default", fileOf(with(row, byDefault), "later"), row, true, ""},
		{"its scope was deleted", noScope, row, false, ""},

		{"old, the same", old, row, true, "to narrow it, run: accept later"},
		{"old, another test and message", old, inTest("TestB", "empty"), true, "narrow"},
		{"old, a new module path", oldInV2, with(row, toV2), true, "narrow"},
		{"old, a namesake that its own package tests", old, with(row, toV2), false, ""},
		{"old, from a test of another package", old, with(row, elsewhere), true, "narrow"},
		{"old, a namesake in another package", old, with(with(row, elsewhere), toV2), false, ""},
		{"old, could not be accepted then", old, with(row, func(o *Occurrence) { o.BeyondLegacy = true }), false, ""},
	} {
		l := Ledger{AcceptCommand: func(file *Saved) string { return "accept " + file.Accepted }}
		l.Register(c.file)
		l.Observe(c.o)
		f := l.Findings()[0]
		notes := strings.Join(f.Notes, "\n")
		if (f.State == Known) != c.known || f.Fails == c.known || !strings.Contains(notes, c.note) {
			t.Errorf("%s: got %+v", c.name, f)
		}
		if c.known && f.ID != c.file.Cause.ID() {
			t.Errorf("%s: the finding has lost the ID of its file", c.name)
		}
	}
}

func TestAcceptedTestDoesNotHideAnother(t *testing.T) {
	a, b := inTest("TestA", "full"), inTest("TestB", "full")
	var l Ledger
	reproduce(&l, fileOf(a, "later"), a)
	if !l.Occurred(fileOf(a, "later")) || l.Occurred(fileOf(b, "")) {
		t.Error("the accepted failure in TestA must show its own file, and not that of TestB")
	}
	l.Observe(b)
	l.Observe(inTest("TestC", "full"))
	if all := l.Findings(); len(all) != 1 || !all[0].Fails || len(all[0].Subjects) != 3 || len(all[0].Notes) != 2 {
		t.Errorf("got %+v", all)
	}
}

// A shelf is a directory of files of the package of inTest.
type shelf struct {
	*testing.T
	dir string
}

func (s shelf) add(r Record) string {
	return mustSave(s.T, filepath.Join(s.dir, "f"), r.Insert("seed 1\n"))
}

func (s shelf) read(path string) Saved {
	file, err := Read(path)
	if err != nil {
		s.Fatal(err)
	}
	file.Package = "seats"
	return file
}

// ledger returns the ledger of a new command, which has seen the given failures.
func (s shelf) ledger(seen ...Occurrence) *Ledger {
	l := new(Ledger)
	paths, _ := Files(s.dir, "")
	for _, path := range paths {
		l.Register(s.read(path))
	}
	for _, o := range seen {
		l.Observe(o)
	}
	return l
}

func (s shelf) accept(seen ...Occurrence) {
	s.Helper()
	l := s.ledger(seen...)
	if err := l.Accept("now"); err != nil || AnyFails(l.Findings()) {
		s.Fatalf("got %s, %v", states(l), err)
	}
}

// checkReasons checks why each failure is known to the next command. An empty reason means that it fails the run.
func (s shelf) checkReasons(want map[*Occurrence]string) {
	s.Helper()
	for o, reason := range want {
		if f := s.ledger().Judge(*o); f.Reason != reason || f.Fails != (reason == "") {
			s.Errorf("%s in %s: got %+v, want the reason %q", o.Cause, o.Scope, f, reason)
		}
	}
}

func TestAcceptRecordsExactlyWhatWasSeen(t *testing.T) {
	s := shelf{t, t.TempDir()}
	one, two, three := inTest("TestA/1", "full"), inTest("TestA/2", "full"), inTest("TestA/3", "full")
	always, unselected := with(one, byDefault), inTest("TestB", "full")
	one.File, unselected.File = s.add(fileOf(one, "").Record), s.add(fileOf(unselected, "").Record)
	before := s.read(unselected.File).Text
	s.accept(one, two)
	s.checkReasons(map[*Occurrence]string{&one: "now", &two: "now", &three: "", &always: "", &unselected: ""})
	checkFile(t, unselected.File, before)

	// A later acceptance adds to the file, although it has not seen the other row.
	always.File = one.File
	s.accept(always)
	s.checkReasons(map[*Occurrence]string{&one: "now", &two: "now", &three: "", &always: "now"})
}

func TestAcceptNarrowsAnAcceptanceOfAnEarlierRelease(t *testing.T) {
	for _, reproduces := range []bool{true, false} {
		s := shelf{t, t.TempDir()}
		full, empty, unseen := inTest("TestA", "full"), inTest("TestA", "empty"), inTest("TestB", "full")
		full.File = s.add(Record{Cause: parseLegacy(legacyText), Accepted: "then"})
		s.accept() // A command that has not seen the finding leaves it alone.
		s.checkReasons(map[*Occurrence]string{&unseen: "then"})
		if !reproduces {
			full.File = s.add(fileOf(full, "").Record)
		}
		empty.File = s.add(fileOf(empty, "").Record)
		s.accept(full, empty)
		s.checkReasons(map[*Occurrence]string{&full: "then", &empty: "then", &unseen: ""})
	}
}

func TestAcceptKeepsTheSurroundings(t *testing.T) {
	s, o := shelf{t, t.TempDir()}, inTest("TestA", "full")
	record := fileOf(o, "").Record
	record.Surroundings = &surroundings.Record{Zone: "CET"}
	o.File = s.add(record)
	s.accept(o)
	if got := s.read(o.File); got.Accepted == "" || got.Surroundings == nil || got.Surroundings.Zone != "CET" {
		t.Errorf("got\n%s", got.Text)
	}
	if _, _, err := Split("surroundings: {\n"); err == nil {
		t.Error("a damaged line is no error")
	}
}

func TestAcceptLeavesPreexistingFindingsAlone(t *testing.T) {
	s := shelf{t, t.TempDir()}
	o := inTest("TestA", "full")
	s.accept(with(o, func(o *Occurrence) { o.OnBase = true }))
	s.checkReasons(map[*Occurrence]string{&o: ""})
}

func TestAcceptChangesOnlyTheRecord(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string) string { return mustSave(t, filepath.Join(dir, name), text) }
	old, recent := file("old", "# note\r\nseed 1\r\n"), file("recent", "header\ncause: b\nseed 2\n")
	known, others := file("known", "cause: c\naccepted: first\n"), file("others", "seed 3\n")
	readOnly := saved(others, "read only", "")
	readOnly.ReadOnly = true
	var l Ledger
	reproduce(&l, saved(old, "a", ""), Occurrence{Cause: named("a")})
	l.Observe(Occurrence{Cause: named("b"), File: recent})
	reproduce(&l, saved(known, "c", "first"), Occurrence{Cause: named("c")})
	l.Observe(Occurrence{Cause: named("unsaved")})
	l.Observe(Occurrence{Cause: named("unwritable"), File: filepath.Join(dir, "missing")})
	l.Observe(Occurrence{Cause: Cause{Kind: "d", Unshrunk: true}, File: others})
	l.Observe(Occurrence{File: others})
	reproduce(&l, readOnly, Occurrence{Cause: readOnly.Cause})
	for _, bad := range []string{" \n", strings.Repeat("x", MaxReason+1)} {
		if err := l.Accept(bad); err == nil || strings.Contains(states(&l), "a: known") {
			t.Errorf("the reason %.10q is accepted", bad)
		}
	}
	if err := l.Accept("see\nseed 9"); err == nil || !strings.Contains(err.Error(), "not saved: unsaved") {
		t.Errorf("got error %v", err)
	}
	const want = ": new!, d [not shrunk]: new!, unsaved: new!, unwritable: new!, read only: still failing!, " +
		"a: known, b: known, c: known"
	if got := states(&l); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	checkFile(t, old, "# note\r\ncause: a\r\naccepted: see seed 9\r\nseed 1\r\n")
	checkFile(t, recent, "header\ncause: b\naccepted: see seed 9\nseed 2\n")
	checkFile(t, known, "cause: c\naccepted: first\n")
	checkFile(t, others, "seed 3\n")
}
