package baseline

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFailedRunsOfAnEarlierReleaseAreReadAndWrittenAgain(t *testing.T) {
	const earlier = `{"schema":"gyre.decisions/1","stacks":[[{"file":"model/a.go","line":3,"function":"f"}]],
		"decisions":[{"role":"a router","input":"starts","actions":[{"text":"dials","count":1}],"stacks":[0]}],
		"runs":{"12ab/0":[0,-4]},"failed":{"generated":[3,5],"12ab/variations":[]}}`
	b := &Baseline{Path: filepath.Join(t.TempDir(), FileName)}
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	_, err := io.WriteString(w, earlier)
	if err := errors.Join(err, w.Close(), os.WriteFile(b.RunsPath(), data.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		got, err := b.ReadRuns()
		if diff := cmp.Diff(FailedRuns{GeneratedRuns: {3, 5}, "12ab/variations": {}}, got); diff != "" {
			t.Fatal(diff, err)
		}
		if err := b.WriteRuns(got); err != nil {
			t.Fatal(err)
		}
	}
	for _, damaged := range [][]byte{nil, []byte("text"), data.Bytes()[:data.Len()/2]} {
		if err := os.WriteFile(b.RunsPath(), damaged, 0o666); err != nil {
			t.Fatal(err)
		}
		if _, err := b.ReadRuns(); err == nil || !strings.Contains(err.Error(), "is damaged") {
			t.Errorf("%d bytes: %v", len(damaged), err)
		}
	}
}
