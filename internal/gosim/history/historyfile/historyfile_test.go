package historyfile

import (
	"errors"
	"fmt"
	"iter"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"olympos.io/encoding/edn"

	"gyre/internal/gosim/history"
	"gyre/sim"
)

// piecesOf cuts a text into pieces of the given size.
func piecesOf(text string, size int) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for rest := text; rest != "" && yield(rest[:min(size, len(rest))], nil); {
			rest = rest[min(size, len(rest)):]
		}
	}
}

// parse reads a text byte by byte, so that each test also covers every place at which a piece can end.
func parse(text string, o Options) (*File, error) { return Read(piecesOf(text, 1), o) }

var shorthand = regexp.MustCompile(`^(\S+) (\S+) (\S+) (.*)`)

// ednOf expands entries such as "0 invoke write 1", which semicolons separate, into one map a line.
func ednOf(entries string) string {
	var b strings.Builder
	for e := range strings.SplitSeq(entries, "; ") {
		b.WriteString(shorthand.ReplaceAllString(e, "{:process $1, :type :$2, :f :$3, :value $4}\n"))
	}
	return b.String()
}

// did returns the entries of an operation that completes with the value that it was invoked with.
func did(f, value string) string {
	return "0 invoke " + f + " " + value + "; 0 ok " + f + " " + value + "; "
}

// checkerOf returns the checker for a model with its options.
func checkerOf(model string) *history.Checker {
	name, options, _ := strings.Cut(model, " ")
	m, _ := history.FindModel(name)
	c, _ := m.NewChecker(options)
	return c
}

// verdictOf returns the anomaly of a history, or "holds", "unknown" or an error.
func verdictOf(text, model string) string {
	c := checkerOf(model)
	m := c.Model
	file, err := parse(text, Options{Model: &m})
	if err != nil {
		return err.Error()
	}
	result, err := c.Check(file.History)
	switch {
	case err != nil:
		return err.Error()
	case result.Violation != nil:
		return result.Violation.Class
	case result.Unknown != "":
		return "unknown"
	}
	return "holds"
}

func TestJepsenOperationsKeepTheirMeaning(t *testing.T) {
	const read, drain = "1 invoke read nil; 1 ok read ", "1 invoke drain nil; 1 "
	const dequeue = "1 invoke dequeue nil; 1 "
	two := did("enqueue", "1") + did("enqueue", "2")
	const skew = "0 invoke txn [[:r :x nil] [:append :y 1]]; 1 invoke txn [[:r :y nil] [:append :x 2]]; " +
		"0 ok txn [[:r :x nil] [:append :y 1]]; 1 ok txn [[:r :y []] [:append :x 2]]"
	for _, c := range []struct{ model, entries, want string }{
		{"linearizable", did("write", "1") + read + "1", "holds"},
		{"linearizable", did("write", "1") + read + "nil", "lost write"},
		{"linearizable", "0 invoke write 1; 0 info write :timeout; " + read + "nil; " + read + "1", "holds"},
		{"linearizable", "0 invoke write 1; " + read + "1", "holds"},
		{"linearizable", "0 invoke write 1; 0 fail write 1; " + read + "1", "value never written"},
		{"linearizable", did("cas", "[nil 1]") + did("cas", "[1 2]") + read + "2", "holds"},
		{"linearizable", did("cas", "[nil 1]") + did("cas", "[nil 2]"), "lost update"},
		{"linearizable", did("write", "1") + "0 invoke cas [1 2]; 0 fail cas [1 2]; " + read + "1", "holds"},
		{"linearizable", did("write", "[:a 1]") + did("cas", "[:b [nil 2]]") + did("read", "[:a 1]"), "holds"},
		{"linearizable", did("write", "[:a 1]") + did("read", "[:b 1]"), "value never written"},
		{"linearizable", did("write", "#jepsen.independent.Tuple{:key 1, :value 2}") + did("read", "[1 2]"), "holds"},
		{"linearizable", did("write", "[1 2]") + did("write", "[3 4]") + read + "[1 2]", "lost write"},
		{"linearizable", did("write", "#{1 [2] 30}") + read + "#{30 1 [2]}", "holds"},
		{"linearizable", did("write", `["a b"]`) + read + `["a" "b"]`, "value never written"},
		{"linearizable", did("append", `"a "`) + did("append", `" b"`) + read + `"a  b"`, "holds"},
		{"linearizable", did("append", `"a "`) + did("append", `" b"`) + read + `"a b"`, "appends repeated or reordered"},
		{"set", did("add", `"a, b"`) + did("add", `"aborted"`) + read + `#{"aborted" "a, b"}`, "holds"},
		{"set", did("add", "1") + did("add", "2") + read + "(2)", "missing element"},
		{"counter", did("add", "2") + did("add", "2") + read + "4", "holds"},
		{"counter", did("add", "2"), "unknown"},
		{"queue", did("enqueue", "1") + did("enqueue", "2") + drain + "ok drain [1 2]", "holds"},
		{"queue", did("enqueue", "1") + did("enqueue", "2") + drain + "ok drain [2]", "missing element"},
		{"queue", did("enqueue", "1") + did("enqueue", "2") + drain + "info drain nil; " + drain + "ok drain []", "holds"},
		{"queue", two + dequeue + "ok dequeue 1; " + dequeue + "fail dequeue :exhausted", "missing element"},
		{"queue", two + dequeue + "fail dequeue nil, :error :empty", "missing element"},
		{"queue", two + dequeue + "ok dequeue :empty", "missing element"},
		{"queue", two + drain + "ok drain :exhausted", "missing element"},
		{"queue", did("enqueue", "[:q 1]") + "1 invoke dequeue [:q nil]; 1 fail dequeue [:q :empty]", "missing element"},
		{"queue", did("enqueue", ":empty") + dequeue + "ok dequeue :empty", "holds"},
		{"queue", two + dequeue + "fail dequeue :exhausted; " + drain + "ok drain [1 2]", "holds"},
		{"queue", did("enqueue", "1") + dequeue + "fail dequeue :exhausted; " + dequeue + "info dequeue nil", "holds"},
		{"queue", two + dequeue + "ok dequeue 1; " + dequeue + "fail dequeue :gone", "unknown"},
		{"queue", two + dequeue + "fail dequeue :timeout; " + drain + "ok drain [1 2]", "holds"},
		{"queue", two + drain + "ok drain [2 1]", "holds"},
		{"queue fifo", two + drain + "ok drain [1 2]", "holds"},
		{"queue fifo", two + drain + "ok drain [2 1]", "out of order"},
		{"queue fifo", did("enqueue", "2") + did("enqueue", "1") + drain + "ok drain #{2 1}", "holds"},
		{"queue fifo", "2 invoke enqueue 1; " + did("enqueue", "2") + "2 ok enqueue 1; " + drain + "ok drain [2 1]", "holds"},
		{"queue fifo at-least-once", two + drain + "ok drain [1 2 1]", "holds"},
		{"snapshot-isolation", skew, "holds"},
		{"serializable", skew, "G2-item"},
		{"strict-serializable", did("txn", "[1 [[:append 1 1]]]") + did("txn", "[2 [[:r 1 nil]]]"), "holds"},
		{"strict-serializable", did("txn", "[[:append 1 1] [:r 2 nil]]") + did("txn", "[[:r 1 nil] [:r 2 nil]]"), "G-single-realtime"},
	} {
		if got := verdictOf(ednOf(strings.TrimSuffix(c.entries, "; ")), c.model); got != c.want {
			t.Errorf("%s of %s:\nhave %s\nwant %s", c.model, c.entries, got, c.want)
		}
	}
}

func TestHintNamesTheOptionThatWouldExplainAViolation(t *testing.T) {
	const initial = " if registers begin with that value, and are not empty: "
	for _, c := range []struct{ model, entries, want string }{
		{"linearizable", did("read", "0") + did("write", "1"), "add --initial 0" + initial + "the history then holds"},
		{"linearizable", did("cas", `["a b" 1]`), "add --initial 'a b'" + initial + "the history then holds"},
		{"linearizable", did("read", "0") + did("write", "1") + did("read", "0"),
			"add --initial 0" + initial + "a later operation then violates the model"},
		{"linearizable", did("write", "1") + did("read", "0"), ""},
		{"linearizable", did("write", "1") + did("read", "1"), ""},
		{"queue fifo", did("enqueue", "1") + did("dequeue", "1") + did("dequeue", "1"),
			"add --expect 'queue fifo at-least-once' if the queue may deliver an element again: the history then holds"},
		{"queue", did("enqueue", "1") + did("dequeue", "2"), ""},
		{"set", did("add", "1") + did("read", "[]") + did("read", "[1]"),
			"add --expect 'set within=10s' if reads may be stale for that long: the last read is right"},
		{"set", did("add", "1") + did("read", "[1]") + did("read", "[]"), ""},
	} {
		checker := checkerOf(c.model)
		file, err := parse(ednOf(strings.TrimSuffix(c.entries, "; ")), Options{Model: &checker.Model})
		if err != nil {
			t.Fatal(err)
		}
		result, _ := checker.Check(file.History)
		if got := file.Hint(checker, result); got != c.want {
			t.Errorf("%s of %s:\nhave %s\nwant %s", c.model, c.entries, got, c.want)
		}
	}
}

func TestAllFormsOfAJepsenHistoryAreTheSame(t *testing.T) {
	plain := ednOf(did("write", "1") + "1 invoke read nil; 1 ok read 2")
	const nemesis = `{:type :info, :f :kill, :process :nemesis, :value #object[a.B$c 0x1f "}"], :x \}, :y 1/2 :z ##Inf}`
	for name, text := range map[string]string{
		"vector":   "[" + plain + "]",
		"list":     "; a comment with {\n(" + strings.ReplaceAll(plain, "\n", ",") + ")",
		"records":  strings.ReplaceAll(plain, "{", "#jepsen.history.Op{"),
		"indented": strings.ReplaceAll(plain, ", ", " ; }\r\n  "),
		"nemesis":  nemesis + plain + nemesis,
		"extras":   strings.ReplaceAll(plain, "}", `, #_ :gone :error #error {:via [#:a{:value "\"{"}]}} #_{:type :ok}`),
		"JSON": `[{"process":0,"type":"invoke","f":"write","value":1}, {"process":0,"type":"ok","f":"write","value":1},
			{"process":"nemesis","type":"info"},
			{"process":1,"type":"invoke","f":"read","value":null}, {"process":1,"type":"ok","f":"read","value":2}]`,
	} {
		want, _ := parse(plain, Options{})
		got, err := parse(text, Options{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if diff := cmp.Diff(jsonOf(want.History), jsonOf(got.History)); diff != "" || !Recognize(text) {
			t.Errorf("%s: recognized: %t\n%s", name, Recognize(text), diff)
		}
	}
	if Recognize(`{"namespace":"fabric.terminators","event_type":"created","type":"terminator"}`) {
		t.Error("an event log is taken for a history")
	}
}

func jsonOf(h *history.History) string {
	var b strings.Builder
	_ = h.WriteJSON(&b)
	return b.String()
}

const ownLine = `{"op":"put","args":["x","1"],"status":"completed","call":{"line":1,"us":5},"return":{"line":2,"us":6}}` + "\n"

func TestBadLinesAreReportedByNumber(t *testing.T) {
	good := ednOf("0 invoke write 1; 0 ok write 1")
	second := func(old, replacement string) string { return ownLine + strings.Replace(ownLine, old, replacement, 1) }
	for _, c := range []struct{ text, want string }{
		{" \n", "the file has no operations"},
		{good + "INFO jepsen.util - 0 :ok\n" + good + "oops", `line 3: "INFO jepsen.util - 0 :ok" is no operation|line 6: "oops"`},
		{good + "{:type :invoke\n" + good, "line 3: the entry has no closing brace"},
		{good + "{:type :ok :value [1}\n" + good, "line 3: unexpected }"},
		{good + `{:type :ok :value "1}`, "line 3: a string has no end"},
		{"[" + good, "line 2, entry 2: the final ] is missing"},
		{"[" + good + "; the end\n \n\t\n", "line 3: the final ] is missing"},
		{good + "{:type}\n{:f :read}\n{:type :done}", "line 3: a key of the map has no value|line 4: the operation has no :type|line 5: :type is"},
		{"{:type :invoke :type :ok}", "line 1: the map has :type twice"},
		{"{:type :invoke :time 1.5}", "line 1: :time is"},
		{"{:type :invoke :process :c1}", "line 1: :process is"},
		{"{:type :invoke :value 0x1}", `line 1: "0x1" is no valid EDN`},
		{"{:type :invoke :value \"\xe9\"}", "line 1: the text is neither UTF-8"},
		{"{:value " + strings.Repeat("[", 1e6), "line 1: values are nested more than 200 deep"},
		{good + ednOf("0 ok write 1"), "line 3: process 0 completes an operation that it has not invoked"},
		{ednOf("0 invoke write 1; 0 invoke write 2"), "line 2: process 0 invokes an operation, but that of line 1"},
		{ednOf("0 invoke write 1; 0 ok read 2"), `line 2: process 0 completes "read"`},
		{good + ednOf("0 invoke cas 1"), "line 3: the value of a :cas"},
		{good + ednOf("0 invoke transfer 1"), `line 3: the model has no operation ":transfer"`},
		{good + ednOf("0 invoke read nil; 0 ok read #{1}"), "the operations do not show which model"},
		{ednOf("0 invoke write [1 2]; 0 ok write [3 2]"), "line 1: the operation is invoked with a tuple"},
		{ednOf("0 invoke txn [[:w 1 2]]"), "line 1: a transaction must consist of"},
		{ednOf("0 invoke txn [[:append 1 2]]; 0 ok txn [[:append 1 3]]"), "line 1: the transaction completes with other steps"},
		{strings.Repeat("x\n", 20), `line 1: "x" is no operation`},
		{strings.Join(strings.Split("abcdefghijklm", ""), "\n"), strings.Repeat("line|", maxErrors) + "too many errors"},
		{ownLine + ownLine, `line 2: "line":1 also occurs in line 1`},
		{second(`"op":"put",`, ""), `line 2: "op" is missing`},
		{second("completed", "ok"), `line 2: "status" is "ok"`},
		{second("completed", "unanswered"), `line 2: "return" must be null`},
		{second(`"line":1`, `"line":0`), `line 2: "call" and "return" need`},
		{second(`"line":1`, `"line":3`), "line 2: the operation returns before"},
		{second(`"1"]`, `1]`), `line 2: "args.1" cannot be a JSON number`},
		{second(`"1"]`, `"1 2"]`), `line 2: each of "args" must be one word`},
		{second(`"put",`, `"put"`), "line 2: bad JSON"},
	} {
		_, err := parse(c.text, Options{})
		got, want := strings.Split(fmt.Sprint(err), "\n"), strings.Split(c.want, "|")
		for i := range want {
			if len(got) != len(want) || !strings.HasPrefix(got[i], want[i]) {
				t.Errorf("%.200s\nhave %v\nwant %s", c.text, err, c.want)
				break
			}
		}
	}
}

func TestCasWithAKeyBesideItsOperandsGetsOneErrorWithTheRightForm(t *testing.T) {
	const want = "line 3: the value of a :cas must be [OLD NEW] or, if each operation has a key, [KEY [OLD NEW]] " +
		"(and at 24 later places)"
	for _, first := range []string{"0 invoke write [:a 1]; 0 ok write [:a 1]", "0 invoke read [:a nil]; 0 ok read [:a 1]"} {
		_, err := parse(ednOf(first)+strings.Repeat(ednOf("0 invoke cas [:a 1 2]; 0 ok cas [:a 1 2]"), 25), Options{})
		if fmt.Sprint(err) != want {
			t.Errorf("after %s:\nhave %v\nwant %s", first, err, want)
		}
	}
}

func TestWhatARunWritesIsReadBack(t *testing.T) {
	var h history.History
	for i, line := range []string{"call put x a  b", "call get x", "return", "return aborted", "call cas x 1 2", "call get y", "return aborted"} {
		h.Record(history.Client{ID: i % 2, Name: fmt.Sprint("c", i%2)}, sim.Time(i), line)
	}
	lines := strings.SplitAfter(jsonOf(&h), "\n")
	lines[0], lines[2] = lines[2], lines[0]
	file, err := parse(strings.Join(lines, ""), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(jsonOf(&h), jsonOf(file.History)); diff != "" || file.History.Ops[0].Place != "line 3" {
		t.Errorf("the first is in %s\n%s", file.History.Ops[0].Place, diff)
	}
}

// FuzzParse checks that no text makes the reader or a checker panic.
func FuzzParse(f *testing.F) {
	f.Add(ownLine)
	f.Add("[" + ednOf(did("txn", "[[:append 1 2] [:r 1 [2]]]")+did("drain", `#{"a" \b {1 #c 2N}}`)+":nemesis info x #_ 1 2") + "]")
	f.Fuzz(func(_ *testing.T, text string) {
		for _, m := range history.Models() {
			verdictOf(text, m.Name)
		}
	})
}

func TestTruncatedFilesNeverPanic(t *testing.T) {
	text := "[" + ednOf(did("write", `#{"a\"" \b {1 #c 2N} #_ #d [1]}`)+"0 invoke read nil") + "]"
	for n := range len(text) {
		if _, err := parse(text[:n], Options{}); err == nil {
			t.Errorf("%q has no error", text[:n])
		}
	}
}

func TestTooManyOperationsAreTheOnlyError(t *testing.T) {
	const count = 2 * maxErrors
	checkLength := func(text string, limit int) error {
		r := reader{limit: limit}
		for e, err := range entries(slices.Values([]string{text})) {
			if !r.add(e, err) {
				break
			}
		}
		return r.errs.join()
	}
	for _, operation := range []string{
		`{"op":"get","call":{"line":1}}`,
		`{"type": "invoke", "f": "read"} {"type": "ok", "value": "invoke"}`,
		`{:type :invoke, :f :read} {:error {:type :invoke}, :type :info} {:type :invoke, :process :nemesis}`,
	} {
		text := strings.Repeat(operation+"\n", count)
		if err := checkLength(text, count); errors.Is(err, errTooLong) {
			t.Errorf("at the limit, %s: %v", operation, err)
		}
		if err := checkLength(text, count-1); fmt.Sprint(err) != fmt.Sprint("line ", count, ": ", errTooLong) {
			t.Errorf("past the limit, %s: %v", operation, err)
		}
	}
}

func TestUnreadableFileIsReportedInsteadOfItsEntries(t *testing.T) {
	damaged := errors.New("damaged")
	for _, text := range []string{ownLine, "{:type", strings.Repeat("x\n", 2*maxErrors)} {
		_, err := Read(func(yield func(string, error) bool) { _ = yield(text, nil) && yield("", damaged) }, Options{})
		if fmt.Sprint(err) != damaged.Error() {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestPlainAtomsAreDecodedAsTheLibraryDoes(t *testing.T) {
	for _, form := range []string{
		"0", "7", "007", "-0", "+1", "1N", "1.0", "999999999999999999", "9999999999999999999", ":ok", ":nil", ":", "::a", "ok",
	} {
		var decoded any
		wantErr := edn.UnmarshalString(form, &decoded)
		if got, err := decodeEDN(form); (err == nil) != (wantErr == nil) || err == nil && got != valueOf(decoded) {
			t.Errorf("%s is %q, %v; want %q, %v", form, got, err, valueOf(decoded), wantErr)
		}
	}
}

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

// With 700 bytes for each operation, a history at the limit leaves two thirds of 2 GB to the checker and the garbage.
func TestMemoryGrowsWithTheOperationsAndNotWithTheText(t *testing.T) {
	const operations, maxBytesEach = 2000, 700
	padding := strings.Repeat("x", maxBytesEach)
	const steps = "[[:append 1 %[1]d] [:r 2 [1 2 3 4 5 6 7 8]] [:r 3 [1 2 3 4]]]"
	for name, format := range map[string]string{
		"EDN":          `{:type :invoke :f :write :value %[1]d} {:type :ok :f :write :value %[1]d :node "%[3]s"}` + "\n",
		"transactions": `{:type :invoke :f :txn :value ` + steps + `} {:type :ok :value ` + steps + ` :node "%[3]s"}`,
		"JSON":         `{"type":"invoke","f":"write","value":%[1]d},{"type":"ok","value":%[1]d,"node":"%[3]s"},`,
		"gyre run": `{"op":"put","args":["x","%[1]d"],"status":"completed","call":{"line":%[1]d},` +
			`"return":{"line":%[2]d},"node":"%[3]s"}` + "\n",
	} {
		before, reading := liveBytes(), 0
		file, err := Read(func(yield func(string, error) bool) {
			for i := 0; i < operations && yield(fmt.Sprintf(format, 2*i+1, 2*i+2, padding), nil); {
				i++
			}
			reading = liveBytes()
		}, Options{})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		each := (max(reading, liveBytes()) - before) / operations
		if n := len(file.History.Ops); n != operations || each > maxBytesEach {
			t.Errorf("%s: %d operations of %d bytes each, want %d of at most %d", name, n, each, operations, maxBytesEach)
		}
	}
}
