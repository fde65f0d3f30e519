package eventlog

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

func expect(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%.200s: got %+v, want %+v", what, got, want)
	}
}

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// serviceChange returns the line that creates a service some seconds after noon.
func serviceChange(id string, index uint64, seconds int) string {
	e := Event{Kind: Created, Entity: "services", ID: id, Change: "change of " + id, Index: index,
		Time: noon.Add(time.Duration(seconds) * time.Second)}
	return string(e.Append(nil, false))
}

func writeLog(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

func idsOf(log *Log) string {
	var ids []string
	for e := range log.Events() {
		ids = append(ids, e.ID)
	}
	return strings.Join(ids, " ")
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

func TestUnixTimeKeepsItsFraction(t *testing.T) {
	for _, text := range []string{"1772366400.25", "1772366400250", "1772366400250000.0", "1772366400.2500000001"} {
		at, err := parseTime(text)
		expect(t, text, fmt.Sprint(at.Sub(noon), err), "250ms <nil>")
	}
}

func TestUnescapeFallsBackToQuotesAndBackslashes(t *testing.T) {
	for text, want := range map[string]string{
		`a\"b\u0041\n`: "a\"bA\n", `\x1b a\"b\\c"`: `\x1b a"b\c"`, `\q\\"`: `\q\"`, `end\`: `end\`,
	} {
		expect(t, text, string(unescape([]byte(text), backslash)), want)
	}
	expect(t, "CSV", string(unescape([]byte(`""a\""`), doubled)), `"a\"`)
}

func TestByteArrayMustBeLongAndNumeric(t *testing.T) {
	list := strings.Repeat("99,", 19) + "100" // 60 characters
	for text, want := range map[string]string{
		list: strings.Repeat("c", 19) + "d", " " + list: strings.Repeat("c", 19) + "d",
		"0," + list: "\x00" + strings.Repeat("c", 19) + "d", list[1:]: "", list + ",256": "", "\t" + list: "",
	} {
		expect(t, text, string(decodeByteArray([]byte(text))), want)
	}
}

func TestCollectorPrefixIsStrippedOnlyIfItResemblesTheFirst(t *testing.T) {
	for _, c := range []struct{ prefix, line, want string }{
		{"12:00:01 ctl1 ", `12:00:02.5 ctl1  "a": 1`, ` "a": 1`},
		{"ctl1 12:00:01\t", "ctl1 12:00:02.5\t}", "}"},
		{"12:00:01 ", "12:00:02 }", "}"},
		{"12:00:01 ", `"key": 1`, `"key": 1`},
		{"ctl1 12:00:01 ", "ctl1 }", "ctl1 }"},
		{"ctl1 msg=", "ctl1 msg= }", "ctl1 msg= }"},
		{" ", "a b", "a b"},
	} {
		s := scanner{prefix: []byte(c.prefix)}
		expect(t, c.line, string(s.stripLinePrefix([]byte(c.line))), c.want)
	}
}

func TestFieldNameMustBeAWholeWord(t *testing.T) {
	for line, want := range map[string]string{
		`id=a b`: "a", `x id=[a b]`: "a b", `{"id":"a b"}`: "a b", `id="a b"`: "a b", `id=a`: "a", `id=[] x`: "",
		`_id=x pid=x 1id=x id=a`: "a", `idle=x`: "", `name=b`: "b", `name=b id=a`: "a",
	} {
		expect(t, line, fieldValue([]byte(line), "id", "name"), want)
	}
}

func TestUptimeStampsFollowTheirOwnProgramAcrossRestarts(t *testing.T) {
	var clock timeParser
	for _, c := range []struct {
		line string
		want time.Duration
	}{
		{"a | [  10.000] INFO x", 10 * time.Second},
		{"a | [  20.500] INFO x", 20500 * time.Millisecond},
		{"a | [  19.500] INFO x", 19500 * time.Millisecond}, // Threads may swap lines that are a second apart.
		{"b | [ 100.000] INFO x", 19500 * time.Millisecond}, // A new program continues from the last line.
		{"b | [ 102.000] INFO x", 21500 * time.Millisecond},
		{"a | [  30.000] INFO x", 30 * time.Second},
		{"a | [   1.000] INFO x", 30 * time.Second}, // So does one that has restarted.
		{"a | [   3.000] INFO x", 32 * time.Second},
	} {
		expect(t, c.line, clock.lineTime([]byte(c.line)).Sub(time.Time{}), c.want)
	}
}

func TestDatesAnchorUptimeStamps(t *testing.T) {
	var clock timeParser
	for _, c := range []struct {
		line string
		want time.Duration
	}{
		{"[   0.000] INFO starting at (2026-03-01T12:00:00.000)", 0},
		{"[   5.250] INFO x", 5250 * time.Millisecond},
		{"2026-03-01 12:00:09 [   7.000] INFO x", 7 * time.Second}, // The date is within two seconds of the estimate.
		{"2026-03-01 12:00:20 [   1.500] INFO x", 20 * time.Second},
		{"[   2.500] INFO starting at (no time)", 21 * time.Second},
		{"2026-03-01 12:00:30 [   1.000] INFO starting at (2020-01-01T00:00:00.000)", 30 * time.Second},
		{"INFO a line without a time, 2026-03-01 13:00:00", 30 * time.Second},
		{`level=info time="2026-03-01T13:00:40+01:00"`, 40 * time.Second},
		{`2026-03-01 12:00:50,500 {"time":"soon"}`, 50500 * time.Millisecond},
	} {
		expect(t, c.line, clock.lineTime([]byte(c.line)).Sub(noon), c.want)
	}
}

func TestTextLogLinesBecomeEvents(t *testing.T) {
	var parser textParser
	terminator := func(kind Kind, author, id string, term Terminator) Event {
		return Event{Kind: kind, Author: Author{Type: author}, Entity: Terminators, ID: id, Terminator: term, Spoken: true}
	}
	for _, c := range []struct {
		line string
		want []Event
	}{
		{`ziti msg="detected edge router with id r1 connecting"`,
			[]Event{{Kind: RouterOnline, Entity: "routers", ID: "r1", Spoken: true}}},
		{`msg="detected router with id r1 disconnecting"`,
			[]Event{{Kind: RouterOffline, Entity: "routers", ID: "r1", Spoken: true}}},
		{`msg="about a terminator" terminatorId=t1 serviceId=s1`, nil},
		{`msg="about a terminator" terminatorId=t2 serviceId=s2`, nil},
		{`msg="about a terminator" terminatorId=t1`, nil},
		{`msg="terminator established" terminatorId=t1 file=edge_tunnel`,
			[]Event{terminator(TerminatorCreated, "", "t1", Terminator{Service: "s1"})}},
		{`msg="created terminator" terminator=t3 service=web routerId=r1`, []Event{terminator(TerminatorCreated, "", "t3",
			Terminator{Service: "web", Called: "web", Router: "r1", Host: AnyProgram})}},
		{`msg="removed terminators" terminatorIds=[[t4 t5]]`, []Event{
			terminator(TerminatorDeleted, "router", "t4", Terminator{}), terminator(TerminatorDeleted, "router", "t5", Terminator{}),
		}},
		{`msg="removed terminator"`, nil},
	} {
		got, _ := parser.parseLine([]byte(c.line))
		expect(t, c.line, got, c.want)
	}
	parser.parseLine([]byte("Ziti C SDK version v1.5.0 @abc"))
	expect(t, "version of the writer", parser.writer.Version, "1.5.0")
}

func TestUnknownLinesAreQuotedMostTellingFirst(t *testing.T) {
	var u unknownLines
	for _, line := range []string{"level=info fine", "plain", "it could not work", "plain", "1234", "\xff ERROR", "x ERROR y"} {
		u.add([]byte(line), false)
	}
	u.add([]byte("held"), true)
	u.settleHeld(true)
	u.add([]byte("kept"), true)
	u.settleHeld(false)
	u.settleHeld(true)
	all := []string{"x ERROR y", "it could not work", "plain", "kept", "level=info fine"}
	expect(t, "all", u.quotes(routine), all)
	expect(t, "failures", u.quotes(mentionsFailure), all[:2])

	u = unknownLines{seen: pasteMax - 1}
	for _, line := range []string{"last", "too late", "x ERROR a", "x ERROR b", "x ERROR c", "x ERROR d", "x ERROR e", "x ERROR f"} {
		u.add([]byte(line), false)
	}
	expect(t, "lines kept of a long log", len(u.lines), 1+quotedMax)
	expect(t, "lines quoted of a long log", len(u.quotes(routine)), quotedMax)
}

func TestExcerptHasTheMessageAndItsError(t *testing.T) {
	for line, want := range map[string]string{
		`{"error":"no route","msg":"dial failed"}`:          "dial failed: no route",
		`level=error msg="dial: no route" error="no route"`: "dial: no route",
		`ERROR pkg.Func: refused [eyJhbGciOiJ9.e30.c2ln]`:   "refused [***]",
		`[  1.000]   ERROR pkg.Func: {id=[1]} dial failed`:  "dial failed",
		strings.Repeat("ä", excerptMax):                     strings.Repeat("ä", excerptMax),
		strings.Repeat("ä", excerptMax+1):                   strings.Repeat("ä", excerptMax) + "...",
	} {
		expect(t, line, excerpt([]byte(line)), want)
	}
}

func TestLinesWithoutEventsAreCountedByReason(t *testing.T) {
	for _, c := range []struct {
		line string
		want []Bad
	}{
		{"],", nil},
		{"hello", []Bad{{ErrForeign, 1, 2, false}}},
		{"ziti says hello", []Bad{{ErrSilent, 1, 2, false}}},
		{"ID SERVICE ROUTER BINDING", []Bad{{ErrList, 1, 2, false}}},
		{"ID ROUTER", []Bad{{ErrForeign, 1, 2, false}}},
		{"ID BINDING", []Bad{{ErrForeign, 1, 2, false}}},
		{"host ziti[1]: [2.1K blob data]", []Bad{{ErrHushed, 1, 2, true}}},
		{"namespace=entityChange", []Bad{{ErrForm, 1, 2, true}}},
		{strings.Repeat("x", 2*lineMax+5), []Bad{{ErrLong, 1, 2, false}}},
		{`{"namespace":"entityChange","a":"` + strings.Repeat("x", 2*lineMax) + `"}`, []Bad{{ErrLong, 1, 2, true}}},
		{`{"namespace":"metrics","a":"` + strings.Repeat("x", 2*lineMax) + `"}`, []Bad{{ErrLong, 1, 2, false}}},
	} {
		log := Open([]string{"-"}, strings.NewReader(serviceChange("a", 1, 0)+c.line+"\n"+serviceChange("b", 2, 1)))
		expect(t, "events around "+c.line, idsOf(log), "a b")
		expect(t, c.line, log.Files[0].Bad, c.want)
	}
}

func TestCompressedFilesAreUnpackedOrRefused(t *testing.T) {
	line := serviceChange("a", 1, 0)
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{gzipped(line), string(encoder.EncodeAll([]byte(line), nil))} {
		expect(t, fmt.Sprintf("%q", data[:4]), idsOf(Open([]string{"-"}, strings.NewReader(data))), "a")
	}
	for _, magic := range []string{"PK\x03\x04", "\xfd7zX", "7z\xbc\xaf", "\x04\x22\x4d\x18"} {
		expect(t, fmt.Sprintf("%q", magic), Open([]string{"-"}, strings.NewReader(magic+line)).Files[0].Err, ErrPacked)
	}
	for _, damaged := range []string{"BZh9 damaged", "\x1f\x8b damaged", gzipped(line + line)[:60]} {
		log := Open([]string{"-"}, strings.NewReader(damaged))
		idsOf(log)
		expect(t, fmt.Sprintf("%q is reported as lost", damaged), log.Lost(), true)
	}
}

func TestMissingFileIsReported(t *testing.T) {
	log := Open([]string{filepath.Join(t.TempDir(), "missing")}, nil)
	if len(log.Files) != 1 || !errors.Is(log.Files[0].Err, os.ErrNotExist) || !log.Lost() {
		t.Errorf("got %+v, want one file that does not exist", log.Files)
	}
}

func TestJumbledFileIsSortedOnTheSecondReading(t *testing.T) {
	for name, text := range map[string]string{
		"newest first": serviceChange("d", 4, 2) + serviceChange("c", 3, 1) + serviceChange("b", 2, 1) + serviceChange("a", 1, 0),
		"concatenated": serviceChange("c", 3, 100) + serviceChange("d", 4, 101) + serviceChange("a", 1, 0) + serviceChange("b", 2, 0),
	} {
		log := Open([]string{writeLog(t, filepath.Join(t.TempDir(), "events"), text)}, nil)
		idsOf(log)
		expect(t, name+": jumbled, late, lost", []bool{log.Jumbled(), log.Late() > 0, log.Lost()}, []bool{true, true, false})
		again := log.Again()
		expect(t, name, idsOf(again), "a b c d")
		expect(t, name+": late after sorting", again.Late(), uint64(0))
	}
	for seconds, wantLost := range map[int]bool{60: false, 61: true} {
		log := Open([]string{"-"}, strings.NewReader(serviceChange("a", 1, seconds)+serviceChange("b", 2, 0)))
		idsOf(log)
		expect(t, fmt.Sprint("standard input goes back by ", seconds), []bool{log.Jumbled(), log.Lost()}, []bool{false, wantLost})
	}
}

func TestChangesAreRememberedForTwoGenerations(t *testing.T) {
	set := newDedupSet()
	seen := func(index uint64) bool { return set.isDuplicate(&Event{Kind: Created, ID: "a", Index: index}) }
	for i := range uint64(2 * recentMax) {
		if seen(i + 1) {
			t.Fatalf("change %d counts as a duplicate", i+1)
		}
	}
	expect(t, "the oldest change", seen(1), true)
	seen(2*recentMax + 1)
	expect(t, "after a third generation has begun", []bool{seen(recentMax + 1), seen(1)}, []bool{true, false})
	expect(t, "late changes", set.late, uint64(1))
	unindexed := func(change string) bool { return set.isDuplicate(&Event{Kind: Updated, ID: "a", Change: change}) }
	expect(t, "without indexes", []bool{unindexed("x"), unindexed("y"), unindexed("x")}, []bool{false, false, true})
	expect(t, "late changes without indexes", set.late, uint64(1))
}

func TestUndatedLogIsDroppedBesideADatedOne(t *testing.T) {
	dir := t.TempDir()
	undated := writeLog(t, filepath.Join(dir, "b"), "[  1.000] INFO ziti: detected router with id r1 connecting\n")
	expect(t, "alone", idsOf(Open([]string{undated}, nil)), "r1")
	writeLog(t, filepath.Join(dir, "a"), serviceChange("a", 1, 0))
	writeLog(t, filepath.Join(dir, "c"), "notes\n")
	log := Open([]string{dir}, nil)
	expect(t, "together", idsOf(log), "a")
	expect(t, "reason", log.Files[1].Bad, []Bad{{ErrUndated, 1, 1, true}})
	log.Show(filepath.Base)
	expect(t, "names", []string{log.Files[0].Title(), log.Passed[0]}, []string{"a", "c"})
}

func TestFollowerResumesInCompressedAndTruncatedFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events.log")
	online := func(ids ...string) (text string) { // Unlike changes, these are never dropped as duplicates.
		for _, id := range ids {
			text += string((&Event{Kind: RouterOnline, ID: id, Time: noon}).Append(nil, false))
		}
		return text
	}
	follower := Follow([]string{path}, nil)
	writeLog(t, path, online("a")[:20])
	expect(t, "half a line", idsOf(follower.More()), "")
	expect(t, "files known by half a line", len(follower.Read), 0)
	writeLog(t, path, online("a", "b", "c"))
	expect(t, "three lines", idsOf(follower.More()), "a b c")
	writeLog(t, path, online("a", "d"))
	expect(t, "truncated", idsOf(follower.More()), "a d")
	writeLog(t, path+".1.gz", gzipped(online("a", "d", "e")))
	writeLog(t, path, online("f"))
	got := strings.Fields(idsOf(follower.More()))
	slices.Sort(got)
	expect(t, "rotated", got, []string{"e", "f"})
}

func TestNumbersOfTheWrongTypeAreIgnored(t *testing.T) {
	for index, want := range map[string]uint64{"7": 7, "-7": 0, "7.5": 0, `"7"`: 0, "null": 0, "[7]": 0} {
		line := strings.Replace(serviceChange("a", 9, 0), `"raft_index":9`, `"new":{"a":[1]},"raft_index":`+index, 1)
		e, err := Decode([]byte(strings.Replace(line, `"author":{`, `"author":{"new":[1],`, 1)))
		expect(t, index, []any{e.Index, e.ID, err}, []any{want, "a", nil})
	}
}

func TestTimesOfAnUnsetClockAreInvalid(t *testing.T) {
	for year, valid := range map[string]bool{"1999": false, "2000": true, "2099": true, "2100": false} {
		_, err := Decode([]byte(strings.Replace(serviceChange("a", 1, 0), "2026", year, 1)))
		expect(t, year, errors.Is(err, ErrInvalid), !valid)
	}
}

func TestCSVRowNeedsAllColumnsAndANamespaceOfOpenZiti(t *testing.T) {
	for _, header := range []string{"timestamp,kind", "namespace,time", `{"namespace","timestamp"}`, "my_namespace,timestamp"} {
		expect(t, header, parseCSVHeader([]byte(header)), (*csvFormat)(nil))
	}
	format := parseCSVHeader([]byte("e.namespace;e.timestamp;e.m.raft_index;e.cost;e.m.author;e.name;pod"))
	for row, want := range map[string]string{
		`cluster;t;7;8;{};9;p`:  `{"cost":8,"m":{"author":{},"raft_index":7},"name":"9","namespace":"cluster","timestamp":"t"}`,
		`metrics;-;x;;{;null;p`: `{"m":{"author":"{","raft_index":"x"},"namespace":"metrics"}`,
		`default;t;7;8;{};9;p`:  "",
		`cluster;t`:             "",
	} {
		expect(t, row, string(format.rowToJSON([]byte(row))), want)
	}
}
