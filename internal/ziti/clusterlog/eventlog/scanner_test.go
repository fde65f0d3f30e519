package eventlog

import (
	"bytes"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"maps"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"
)

// sample returns the lines of a log in which a router creates and deletes a terminator, with words that are hard to quote.
func sample() (lines []string) {
	at := time.Date(2026, 12, 17, 7, 14, 0, 5e7, time.UTC)
	for i, kind := range []Kind{LeadershipGained, RouterOnline, Created, Committed, Deleted, Committed, RouterOffline} {
		e := Event{Kind: kind, Time: at.Add(time.Duration(i) * time.Second), Controller: "ctrl1", ID: "r"}
		switch kind {
		case Created, Deleted:
			e.Entity, e.ID, e.Change, e.Index = Terminators, "t", fmt.Sprint(i), uint64(i)
			e.Author, e.Source = Author{"router", "r", `Ann "the \ router" {née}`}, "ctrl.channel"
			e.Terminator = Terminator{Service: "s", Router: "r", Host: "r", Binding: "tunnel"}
		case Committed:
			e.ID, e.Change = "", fmt.Sprint(i-1)
		}
		lines = append(lines, strings.TrimSpace(string(e.Append(nil, i%2 == 1))))
	}
	return lines
}

// each applies a format to each line.
func each(format string, quote func(string) string) string {
	text := ""
	for _, line := range sample() {
		text += fmt.Sprintf(format, quote(line)) + "\n"
	}
	return text
}

func asIs(line string) string { return line }

func asJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}

func asText(line string) string  { return asJSON(line) }
func asTwice(line string) string { return asJSON(asJSON(line)) }

func asNumbers(line string) string {
	var list []string
	for _, b := range []byte("\x1b[0m" + line) {
		list = append(list, fmt.Sprint(b))
	}
	return "[" + strings.Join(list, ",") + "]"
}

func asCSV(line string) string {
	var b strings.Builder
	w := csv.NewWriter(&b)
	if err := w.Write([]string{"2026-12-17", line, "ctrl1"}); err != nil {
		panic(err)
	}
	w.Flush()
	return strings.TrimSpace(b.String())
}

func asPretty(line string) string {
	var b bytes.Buffer
	if err := json.Indent(&b, []byte(line), "", "  "); err != nil {
		panic(err)
	}
	return b.String()
}

func asPrettyCSV(line string) string { return asCSV(asPretty(line)) }

// parts cuts a line as container runtimes do it with long ones, and puts a word before each part.
func parts(format string, size int, quote func(string) string) func(string) string {
	return func(line string) string {
		text := ""
		for len(line) > size {
			text += fmt.Sprintf(format, "P", quote(line[:size])) + "\n"
			line = line[size:]
		}
		return text + fmt.Sprintf(format, "F", quote(line))
	}
}

// taken returns the parts of an event by name, as log stores have them.
func taken(line string) map[string]any {
	all, parts := map[string]any{}, map[string]any{}
	if err := json.Unmarshal([]byte(line), &all); err != nil {
		panic(err)
	}
	var take func(prefix string, from map[string]any)
	take = func(prefix string, from map[string]any) {
		for name, value := range from {
			if inner, ok := value.(map[string]any); ok {
				take(prefix+name+".", inner)
			} else if value != nil {
				parts[prefix+name] = value
			}
		}
	}
	take("", all)
	return parts
}

// fields is the form that Elasticsearch calls so.
func fields(line string) string {
	lists := map[string][]any{"k8s.namespace": {"ziti"}}
	for name, value := range taken(line) {
		lists["json."+name] = []any{value}
	}
	return asJSON(lists)
}

// columns is a table with a column for each part.
func columns(prefix string) string {
	names := map[string]bool{}
	for _, line := range sample() {
		for name := range taken(line) {
			names[name] = true
		}
	}
	sorted := slices.Sorted(maps.Keys(names))
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Write(append([]string{"@timestamp"}, strings.Split(prefix+strings.Join(sorted, " "+prefix), " ")...))
	for _, line := range sample() {
		row, parts := []string{"Dec 17, 2026 @ 07:14:00.050"}, taken(line)
		for _, name := range sorted {
			text := ""
			if value := parts[name]; value != nil {
				text = fmt.Sprint(value)
			}
			row = append(row, text)
		}
		w.Write(row)
	}
	w.Flush()
	return b.String()
}

// saved has the sample as people save it.
func saved() map[string]string {
	all, lines := each("%s", asIs), sample()
	var records, pairs []any
	for _, line := range lines {
		records = append(records, map[string]any{"_id": "x", "_source": map[string]any{"message": line, "namespace": "ziti"}})
		pairs = append(pairs, []string{"1797491640050000000", line})
	}
	wide := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder()
	narrow := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder()
	big, err1 := wide.String(all)
	little, err2 := narrow.String(strings.ReplaceAll(all, "\n", "\r\n"))
	if err := errors.Join(err1, err2); err != nil {
		panic(err)
	}
	return map[string]string{
		"plain":                   all,
		"docker json-file":        each(`{"log":%s,"stream":"stdout","time":"2026-12-17T07:14:00.1Z"}`, func(s string) string { return asText(s + "\n") }),
		"docker json-file, parts": each("%s", parts(`{"stream":"stdout%.0s","log":%s,"time":"2026-12-17T07:14:00.1Z"}`, 90, asText)),
		"compose":                 each("\x1b[36mziti-controller-1  |\x1b[0m %s", asIs),
		"containerd":              each("2026-12-17T07:14:00.050085228Z stdout F %s", asIs),
		"containerd, parts":       each("%s", parts("2026-12-17T07:14:00.050085228Z stdout %s %s", 90, asIs)),
		"kubectl --prefix":        each("[pod/ctrl1-0/ziti-controller] %s", asIs),
		"stern":                   each("ctrl1-0 ziti-controller %s", asIs),
		"logcli":                  each(`2026-12-17T07:14:00Z {app="ziti", pod="ctrl1-0"} %s`, asIs),
		"journalctl":              each("Dec 17 07:14:00 ctrl1 ziti[1234]: %s", asIs),
		"journalctl -o json":      each(`{"_PID":"7","MESSAGE":%s,"_COMM":"ziti"}`, asText),
		"journalctl, bytes":       each(`{"_PID":"7","MESSAGE":%s,"_COMM":"ziti"}`, asNumbers),
		"syslog":                  each("<14>1 2026-12-17T07:14:00.123Z ctrl1 ziti 1234 - [x@1 a=\"b\"] %s", asIs),
		"a namespace of its own":  each(`{"namespace":"ziti","timestamp":"2026-12-17T07:14:00.123Z","log":%s}`, asText),
		"logfmt":                  each(`ts=2026-12-17T07:14:00Z level=info msg=%s host="a"`, asText),
		"quoted twice":            each(`{"line":%s}`, asTwice),
		"other escapes":           each(`{"line":%s}`, func(s string) string { return strings.ReplaceAll(asText(s), `\"`, `\u0022`) }),
		"CSV":                     "time,message,host\n" + each("%s", asCSV),
		"CSV with line breaks":    "time,message,host\n" + each("%s", asPrettyCSV),
		"CSV with JSON":           each("%s", func(s string) string { return asCSV(asJSON(map[string]string{"log": s})) }),
		"CSV with columns":        columns(""),
		"CSV of a log store":      columns("json."),
		"fields of a log store":   each(`{"_id":"x","fields":%s}`, fields),
		"base64":                  each(`{"data":"%s"}`, func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }),
		"a page":                  each("<td>%s</td>", html.EscapeString),
		"an address":              each("GET /log?event=%s HTTP/1.1", url.PathEscape),
		"SQL":                     each("INSERT INTO log VALUES (7,'%s');", func(s string) string { return strings.Trim(asText(s), `"`) }),
		"Ruby":                    each(`[0] kube.log: [1797491640.05, {"log"=>%s}]`, asText),
		"grep":                    each("events.log:17:%s", asIs),
		"an odd quote":            each(`5" of rain, %s`, asIs),
		"pretty":                  each("%s", asPretty),
		"pretty with a prefix":    "ctrl1 | " + strings.ReplaceAll(strings.TrimSpace(each("%s", asPretty)), "\n", "\nctrl1 | ") + "\n",
		"a coloured screen":       strings.ReplaceAll(each("%s", asPretty), `"`, "\x1b[1;39m\"\x1b[0m"),
		"broken lines":            each("%s", parts("%.0s%s", 80, asIs)),
		"an array":                "[" + strings.Join(lines, ",") + "]",
		"an array of lines":       "[\n" + strings.Join(lines, ",\n") + "\n]\n",
		"a pretty array":          asPretty("[" + strings.Join(lines, ",") + "]"),
		"Elasticsearch":           asJSON(map[string]any{"hits": map[string]any{"hits": records}}),
		"Elasticsearch, pretty":   asPretty(asJSON(map[string]any{"hits": map[string]any{"hits": records}})),
		"Loki":                    asJSON(map[string]any{"data": map[string]any{"result": []any{map[string]any{"values": pairs}}}}),
		"a log as one text":       asJSON(map[string]string{"content": all}),
		"no line breaks":          strings.Join(lines, ""),
		"Windows":                 "\ufeff" + strings.ReplaceAll(all, "\n", "\r\n"),
		"two files joined":        lines[0] + "\n\ufeff" + strings.Join(lines[1:], "\n"),
		"UTF-16":                  little,
		"big-endian UTF-16":       big,
		"the log of a controller": "[   0.1]    INFO ziti/controller.(*Controller).Run: {bytes=[12]} listening\n" + all,
	}
}

// readAll reads a text as a log.
func readAll(text string) (events []Event, log *Log) {
	log = Open([]string{"-"}, strings.NewReader(text))
	for e := range log.Events() {
		next := *e
		next.File = ""
		events = append(events, next)
	}
	return events, log
}

// TestEveryExportFormatGivesSameEvents: a log gives the same events in every form, and none is lost.
func TestEveryExportFormatGivesSameEvents(t *testing.T) {
	want, _ := readAll(each("%s", asIs))
	if len(want) != 7 {
		t.Fatalf("%d events", len(want))
	}
	for name, text := range saved() {
		have, log := readAll(text)
		if diff := cmp.Diff(want, have); diff != "" || log.Lost() {
			t.Errorf("%s: %s%+v\n%s", name, diff, log.Files[0].Bad, text[:min(len(text), 300)])
		}
	}
}

// TestNoiseNeverLosesEventsSilently: whatever stands between the lines of a log, its events are found, or the log says that some are lost.
func TestNoiseNeverLosesEventsSilently(t *testing.T) {
	want, _ := readAll(each("%s", asIs))
	saved := saved()
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.SampledFrom([]string{"plain", "kubectl --prefix", "docker json-file", "logfmt", "CSV", "pretty"}).Draw(t, "form")
		text := ""
		for line := range strings.Lines(saved[name]) {
			if name != "pretty" || line == "{\n" {
				text += rapid.StringMatching(`([a{}"\\\[\]:, ]{0,9}\n)?`).Draw(t, "noise")
			}
			text += line
		}
		if have, log := readAll(text); !log.Lost() && !cmp.Equal(want, have) {
			t.Errorf("%s%+v\n%s", cmp.Diff(want, have), log.Files[0].Bad, text)
		}
	})
}
