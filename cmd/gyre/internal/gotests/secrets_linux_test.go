package gotests_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

const subtestsNamedAfterURLs = `package pool

import (
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

func TestPool(t *testing.T) {
	for _, name := range []string{"PRIMARY_URL", "REPLICA_URL"} {
		t.Run(os.Getenv(name), func(t *testing.T) {
			var open atomic.Int32
			var wg sync.WaitGroup
			for range 2 {
				wg.Go(func() { open.Store(open.Load() + 1) })
				if !strings.Contains(os.Getenv("RACY"), name) {
					wg.Wait()
				}
			}
			wg.Wait()
			if open.Load() != 2 {
				t.Fatal("lost a connection")
			}
		})
	}
}
`

func TestSubtestNamedAfterASecretIsSavedWithoutIt(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"pool/pool_test.go": subtestsNamedAfterURLs})
	set := func(password, racy string) {
		m.env = []string{"PRIMARY_URL=db://app:" + password + "@db", "REPLICA_URL=db://app:madeupNail@db", "RACY=" + racy}
	}
	const test = "gyre test -vet=off -j 1 --seeds 1..100 ./pool"
	set("madeup.Horse", "PRIMARY_URL")
	output := m.run(test, command.ExitViolated, "1 new")
	set("madeupStaple", "PRIMARY_URL")
	output += m.run(`"$GYRE" replay pool/testdata`, command.ExitViolated, "1 still failing")
	output += m.run(test+" --accept later", command.ExitOK)

	var saved []string
	check.Must(t, fs.WalkDir(os.DirFS(m.dir), "pool/testdata", func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			saved, output = append(saved, path), output+path+string(m.read(path))
		}
		return err
	}))
	if len(saved) != 1 || strings.Contains(output, "madeup") {
		t.Fatalf("want one file and no secret, have %q and\n%s", saved, output)
	}

	// Earlier releases saved the names as they are.
	masked := string(m.read(saved[0]))
	const inName, inPattern = "***(PRIMARY_URL)", `\\*\\*\\*\\(PRIMARY_URL\\)`
	stored := strings.NewReplacer(inName, "madeupStaple", inPattern, "madeupStaple").Replace(masked)
	check.Equal(t, stored+" has a mask", strings.Contains(stored, "*"), false)
	for _, text := range []string{stored, masked} {
		check.Must(t, os.WriteFile(filepath.Join(m.dir, saved[0]), []byte(text), 0o666))
		m.run(test, command.ExitOK, "1 known")
	}
	set("madeupStaple", "PRIMARY_URL REPLICA_URL")
	m.run(test, command.ExitViolated, `not\s+for\s+TestPool/`)
}
