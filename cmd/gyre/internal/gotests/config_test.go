package gotests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/shard"
	"gyre/internal/testkit/golden"
)

// parseTestFlags returns the configuration for the arguments of gyre test, and what it has made of GOFLAGS.
func parseTestFlags(t *testing.T, goFlags string, args ...string) (*gotest.Config, *goEnvironment) {
	t.Helper()
	f, env := &testFlags{}, &goEnvironment{}
	cmd := f.command()
	translated, err := TranslateGoTestFlags(cmd, args)
	if err == nil {
		err = cmd.ParseFlags(translated)
	}
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	if err := env.applyGoFlags(cmd, goFlags); err != nil {
		t.Fatal(err)
	}
	c, err := f.config(cmd, cmd.Flags().Args())
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return c, env
}

func TestTestFlagsBecomeTheRunnersConfig(t *testing.T) {
	type config = gotest.Config
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Skip(err)
	}
	cache = filepath.Join(cache, "gyre", "results")
	seeds := func(first, count uint64) func(*config) {
		return func(c *config) { c.First, c.Count, c.Budget = first, count, 0 }
	}
	words := func(text string) []string { return strings.Split(text, " ") }
	for args, change := range map[string]func(*config){
		"-vet off -shuffle=off":      func(c *config) { c.Vet = "off" },
		"-seeds 5..7":                seeds(5, 3),
		"--seeds=11..20 -shard 1/3":  func(c *config) { seeds(11, 4)(c); c.Whole = thirdOf(1, 11, 10) },
		"--seeds 11..20 --shard 3/3": func(c *config) { seeds(18, 3)(c); c.Whole = thirdOf(3, 11, 10) },
		"--shard 3/3":                func(c *config) { c.First, c.Whole = 2_000_000_000_001, thirdOf(3, 1, 0) },
		"--for 1h -j7":               func(c *config) { c.For, c.Workers, c.Count, c.Budget = time.Hour, 7, 0, 0 },
		"-p 3":                       func(c *config) { c.Workers = 3 },
		"-p 3 -j=5":                  func(c *config) { c.Workers = 5 },
		"--accept why -timing warn":  func(c *config) { c.Accept, c.Timing = "why", "warn" },
		"-parallel 2 -cpu 4,1,":      func(c *config) { c.Flags.Parallel, c.Flags.CPU = 2, []int{4, 1} },
		"-json -fullpath":            func(c *config) { c.KeepLogs, c.FullPaths = true, true },
		"-covermode count":           func(c *config) { c.Build = words("-covermode=count -cover") },
		"-coverprofile c":            func(c *config) { c.Build = words("-cover") },
		"-shuffle 7":                 func(c *config) { c.Shuffle, c.Args = new(int64(7)), words("-test.shuffle=7") },
		"./a -test.run A ./b":        func(c *config) { c.Patterns, c.Run, c.CacheDir = words("./a ./b"), "A", cache },
		"./a -count=1":               func(c *config) { c.Patterns = words("./a") },
		"-update":                    func(c *config) { c.Args, c.CheckArgs = words("-update"), true },
		"-- -x":                      func(c *config) { c.Args = words("-x") },

		"-timeout 0": func(c *config) {
			c.Timeout, c.TimeoutGiven, c.Flags.Timeout = 365*24*time.Hour, true, new(time.Duration)
		},
		"-race -trimpath -tags x -ldflags -s": func(c *config) {
			c.Build = words("-ldflags=-s -tags=x -trimpath=true -race")
		},
		"-skip B -failfast --leaks -all": func(c *config) { c.Skip, c.FailFast, c.Leaks, c.All = "B", true, true, true },
		"-v -short -skip A/b -args -x -args": func(c *config) {
			c.ExplainKnown, c.KeepLogs = true, true
			c.Skip, c.Args = "A/b", words("-test.skip A/b -test.short -test.v -x -args")
		},
		". -db x --own=1 -count 2 -args -v": func(c *config) {
			c.Args, c.CheckArgs, c.Repeat = words("-db x --own=1 -v"), true, 2
		},
	} {
		want, _ := parseTestFlags(t, "")
		change(want)
		if have, _ := parseTestFlags(t, "", words(args)...); !reflect.DeepEqual(have, want) {
			t.Errorf("%s:\nhave %+v\nwant %+v", args, have, want)
		}
	}
	c, _ := parseTestFlags(t, "")
	if !slices.Equal(c.Patterns, words(".")) || c.First != 1 || c.Count != 2000 || c.Timeout != time.Minute ||
		c.Budget != 30*time.Second || c.CacheDir != "" {
		t.Errorf("the defaults are %+v", c)
	}
}

func TestGOFLAGSAreDefaults(t *testing.T) {
	const goFlags = `-short -run=A --race -json -mod=mod '-ldflags=-s -w' -u -benchmem -vet=off -count=1` + "\n"
	have, env := parseTestFlags(t, goFlags, "-run", "B", ".")
	if want, _ := parseTestFlags(t, "", strings.Fields("-short -run B -race -json -vet=off -count 1 .")...); !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}
	t.Setenv("GOFLAGS", "before")
	_ = env.during(func() error {
		if left := os.Getenv("GOFLAGS"); left != "-mod=mod '-ldflags=-s -w' -u " {
			t.Errorf("the go command gets %q", left)
		}
		return nil
	})
	if len(env.notes) != 1 || !strings.HasPrefix(env.notes[0].Text, "-benchmem in GOFLAGS has no effect") ||
		os.Getenv("GOFLAGS") != "before" {
		t.Errorf("notes %q, GOFLAGS afterwards %q", env.notes, os.Getenv("GOFLAGS"))
	}
}

func TestGOFLAGSThatWouldBeDroppedAreRefused(t *testing.T) {
	for _, word := range []string{"-overlay=o.json", "-msan", "-exec=wrap", "-bench=.", "-buildmode=pie", "-count=x"} {
		err := new(goEnvironment).applyGoFlags(Command(), "-short "+word)
		if name, _, _ := strings.Cut(word, "="); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s gives the error %v", word, err)
		}
	}
}

func TestEveryFlagOfGoTestWorksOrIsRefused(t *testing.T) {
	cmd := Command()
	var documented []string
	for _, topic := range []string{"test", "testflag", "build"} {
		help, err := exec.Command("go", "help", topic).Output()
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(?m)^\t-(\w+)`).FindAllStringSubmatch(string(help), -1) {
			documented = append(documented, m[1])
			row, known := lookupGoFlag(m[1], "")
			_, err := TranslateGoTestFlags(cmd, []string{".", "-" + m[1], "1"})
			switch {
			case !known:
				t.Errorf("goFlags lacks -%s of go help %s", m[1], topic)
			case row.use == refused && (err == nil || !strings.Contains(err.Error(), row.note)):
				t.Errorf("-%s is not refused with its reason: %v", m[1], err)
			case row.use != refused && m[1] != "args" && (err != nil || lookupFlag(cmd, m[1]) == nil):
				t.Errorf("-%s is not defined: %v", m[1], err)
			}
		}
	}
	for _, name := range goFlagNames(implemented, buildValue, buildSwitch, refused) {
		if name, _, _ := strings.Cut(name, "="); !slices.Contains(documented, name) {
			t.Errorf("the go command has no -%s", name)
		}
	}
}

// With -update, this test rewrites the tables.
func TestGoTestPageListsEveryFlag(t *testing.T) {
	const page = "../../../../docs/go-test.md"
	works, refusals := "| flag | here |\n|---|---|\n", "| refused | because |\n|---|---|\n"
	for _, row := range goFlags {
		line := fmt.Sprintf("| `-%s` | %s |\n", strings.ReplaceAll(row.names, " ", "`, `-"), row.note)
		if row.use == refused {
			refusals += line
		} else {
			works += line
		}
	}
	text, err := os.ReadFile(page)
	before, rest, _ := strings.Cut(string(text), "<!-- flags -->\n")
	_, after, found := strings.Cut(rest, "<!-- end of flags -->\n")
	if err != nil || !found {
		t.Fatal("the page has no place for the tables:", err)
	}
	golden.CheckFile(t, page, before+"<!-- flags -->\n"+works+"\n"+refusals+"<!-- end of flags -->\n"+after)
}

func TestBadRunPatternIsReportedBeforeBadSkipPattern(t *testing.T) {
	f := &testFlags{}
	cmd := f.command()
	f.run, f.skip = "(", "["
	for range 100 {
		if _, err := f.config(cmd, nil); err == nil || !strings.HasPrefix(err.Error(), "--run (") {
			t.Fatalf("the error is %v", err)
		}
	}
}

func thirdOf(index int, first, count uint64) search.Whole {
	return search.Whole{First: first, Count: count, Shard: shard.Shard{Index: index, Count: 3}}
}
