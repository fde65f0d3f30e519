package openziti_test

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/testkit/longtest"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
)

// TestExport: gyre check says of an exported run what gyre run says, and --reproduce leads back to a scenario. Each
// release has a directory of its own.
func TestExport(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin")
	t.Parallel()
	dir := t.TempDir()
	spin := shorter(t, verb.LeaderSpin, longtest.Or("1m", "45m"))
	if _, stderr, code := cmdtest.Run(t, "run", spin, "-a", "ziti-1.0.0,ziti-2.1.0", "--export", "events="+dir); !cmdtest.IsVerdict(code) {
		t.Fatal(stderr)
	}
	if out, stderr, code := cmdtest.Run(t, "check", dir+"/ziti-2.1.0"); code != command.ExitOK || !strings.Contains(out, "No terminator oscillates") {
		t.Errorf("today's release: exit code %d, %s%s", code, out, stderr)
	}
	args := []string{"check", dir + "/ziti-1.0.0"}
	if longtest.On() { // it searches for a scenario
		args = append(args, "--reproduce", dir+"/again.txt")
	}
	out, stderr, code := cmdtest.Run(t, args...)
	if code != command.ExitViolated || !strings.Contains(out, "web at rtr1: created and deleted") || !strings.Contains(out, "looks like B01") {
		t.Errorf("exit code %d, %s", code, out)
	}
	if longtest.On() {
		text, err := os.ReadFile(dir + "/again.txt")
		if err != nil || !strings.Contains(stderr, "the model violates no-spin") || !strings.Contains(string(text), "ziti-1.0.0+B03+B21+B53   violated") {
			t.Errorf("%v, %s%s", err, stderr, text)
		}
	}
	for _, c := range []struct{ flag, want string }{
		{"events", "write events=DIR"}, {"film=x", "unknown format"}, {"events=/dev/null/x", "not a directory"},
	} {
		if _, stderr, code := cmdtest.Run(t, "run", "leader-spin", "--export", c.flag); code != command.ExitBadUsage || !strings.Contains(stderr, c.want) {
			t.Errorf("--export %s: exit code %d, %s", c.flag, code, stderr)
		}
	}
	if _, stderr, code := cmdtest.Run(t, "check", "-", "--reproduce", dir+"/x"); code != command.ExitBadUsage || !strings.Contains(stderr, "twice") {
		t.Errorf("--reproduce of standard input: exit code %d, %s", code, stderr)
	}
}

// TestExportFormats: readers that are not ours read what is exported, and find the same number of events.
func TestExportFormats(t *testing.T) {
	longtest.BeforeMerge(t, "internal/ziti/clusterlog/modellog runs a sample")
	t.Parallel()
	dir := t.TempDir()
	args := []string{"run", "spin-high-latency", "-a", "ziti-1.0.0"}
	for _, f := range []string{"ndjson", "otlp", "perfetto", "shiviz", "itf", "mermaid", "sequence"} {
		args = append(args, "--export", f+"="+filepath.Join(dir, f))
	}
	if _, stderr, code := cmdtest.Run(t, args...); code != command.ExitOK {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	text := func(name string) []byte {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	lines := bytes.Count(text("ndjson"), []byte("\n"))
	var traces tracepb.TracesData
	if err := protojson.Unmarshal(text("otlp"), &traces); err != nil {
		t.Fatal(err)
	}
	spans := 0
	for _, r := range traces.ResourceSpans {
		for _, s := range r.ScopeSpans[0].Spans {
			if begun := time.Since(time.Unix(0, int64(s.StartTimeUnixNano))); begun < 0 || begun > 24*time.Hour {
				t.Fatalf("a span began %s ago, which viewers do not show", begun)
			}
		}
		spans += len(r.ScopeSpans[0].Spans)
	}
	var trace struct {
		TraceEvents []struct{ Ph, Name string }
	}
	if err := json.Unmarshal(text("perfetto"), &trace); err != nil {
		t.Fatal(err)
	}
	phases := map[string]int{}
	for _, e := range trace.TraceEvents {
		phases[e.Ph]++
	}
	if lines < 1000 || spans != lines || phases["s"] == 0 || phases["s"] != phases["f"] || phases["X"] < lines+phases["s"] {
		t.Errorf("%d lines, %d spans, slices %v", lines, spans, phases)
	}
	head, rest, _ := strings.Cut(string(text("shiviz")), "\n\n")
	found := regexp.MustCompile(strings.ReplaceAll(head, "{.*}", `\{.*\}`)).FindAllString(rest, -1) // the log says how to read it
	if len(found) != lines+phases["f"] {
		t.Errorf("ShiViz finds %d events, want %d and %d arrivals", len(found), lines, phases["f"])
	}
	var states struct {
		States []struct{ Believed map[string][]any }
	}
	if err := json.Unmarshal(text("itf"), &states); err != nil || len(states.States) < 100 ||
		len(states.States[99].Believed["#map"]) == 0 {
		t.Errorf("%v, %d states", err, len(states.States))
	}
	var picture struct {
		Text []string `xml:"text"`
	}
	if err := xml.Unmarshal(text("sequence"), &picture); err != nil || !strings.Contains(strings.Join(picture.Text, "\n"), "create-request") {
		t.Errorf("%v, %q", err, picture.Text)
	}
	if diagram := string(text("mermaid")); !strings.HasPrefix(diagram, "sequenceDiagram\n") || !strings.Contains(diagram, "->>") {
		t.Errorf("this is no sequence diagram:\n%s", diagram)
	}
}
