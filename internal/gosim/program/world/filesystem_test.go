package world

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// machineFiles creates the files a and sub/b on the real machine, and fails the test if they change.
func machineFiles(t *testing.T) string {
	dir := t.TempDir()
	err := errors.Join(os.Mkdir(dir+"/sub", 0o777), os.WriteFile(dir+"/a", []byte("old"), 0o666),
		os.WriteFile(dir+"/sub/b", []byte("old"), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		a, _ := os.ReadFile(dir + "/a")
		b, _ := os.ReadFile(dir + "/sub/b")
		if all, _ := filepath.Glob(dir + "/*"); len(all) != 2 || string(a)+string(b) != "oldold" {
			t.Errorf("the machine has changed: %q, %s, %s", all, a, b)
		}
	})
	return dir
}

// runAnywhere runs a scenario in which @ stands for a directory of machineFiles, and returns all output.
func runAnywhere(t *testing.T, scenario string) (*expect.Outcome, string) {
	t.Helper()
	programs := programtest.Toy(t)
	o, lines := runScenario(t, programs, strings.ReplaceAll(scenario, "@", machineFiles(t))+"\nsettle 1s")
	return o, strings.Join(lines, ", ")
}

func TestHostNeverChangesTheMachine(t *testing.T) {
	const reads = " 'read @/a' 'read @/sub/b' 'read @/child' 'read /var/lib/gyre-toy/x' 'read /gyre-toy' 'read BESIDE/y'\n"
	const scenario = "host n1 runs ./toy anywhere 1 'append @/a er' 'remove @/sub' 'sh printf 1 >@/child' " +
		"'mkdir /var/lib/gyre-toy' 'write /var/lib/gyre-toy/x 2' 'write /gyre-toy 3' 'write BESIDE/y 4' " +
		"later" + reads + "host n2 at 500ms runs ./toy anywhere 1" + reads
	const untouched = "2 a=old, 2 b=old, 2 child=-, 2 x=-, 2 gyre-toy=-, 2 y=-"
	for fault, want := range map[string]string{
		"crash": untouched + ", 1 a=older, 1 b=-, 1 child=1, 1 x=2, 1 gyre-toy=3, 1 y=4",
		"wipe":  untouched + ", " + strings.ReplaceAll(untouched, "2 ", "1 "),
	} {
		text := strings.Replace(scenario, "anywhere 1", "anywhere {n}", 1) + "1s " + fault + " n1 for=1s"
		if _, have := runAnywhere(t, text); have != want {
			t.Errorf("%s:\nhave %s\nwant %s", fault, have, want)
		}
	}
	for _, path := range []string{"/var/lib/gyre-toy", "/gyre-toy", filepath.Join(programtest.Toy(t), "y")} {
		if exists(path) {
			t.Errorf("%s is on the machine", path)
		}
	}
}

func TestNextRunDoesNotSeeWhatAHostWrote(t *testing.T) {
	programs := programtest.Toy(t)
	text := "host n1 runs ./toy anywhere 1 'read @/a' 'read x' 'append @/a er' 'write x 1'\nsettle 1s"
	p, err := scenario.Parse(filepath.Join(programs, "test.txt"), strings.ReplaceAll(text, "@", machineFiles(t)))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		var out outputLog
		if _, err := Run(t.Context(), p, nil, &out); err != nil || strings.Join(out.lines, ", ") != "1 a=old, 1 x=-" {
			t.Errorf("%q, %v", out.lines, err)
		}
	}
}

func TestPowerLossAppliesToEveryPath(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	for _, c := range []struct{ disk, before, want string }{
		{"ext4", "'write @/new 1'", "a=old b=old new=-"},
		{"ext4", "'write @/new 1' 'sync @/new' 'append @/new 2'", "a=old b=old new=1"},
		{"ext4", "'append @/a er'", "a=old b=old new=-"},
		{"ext4", "'append @/a er' 'sync @/a' 'append @/a !'", "a=older b=old new=-"},
		{"ext4", "'remove @/sub' 'rename @/a @/new'", "a=old b=old new=-"},
		{"ext4", "'remove @/sub' 'rename @/a @/new' 'sync @'", "a=- b=- new=old"},
		{"ext4", "'remove @/sub' 'mkdir @/sub' 'write @/new 1' 'rename @/new @/a' 'sync @/a'", "a=1 b=- new=-"},
		{"strict", "'write @/new 1' 'sync @/new'", "a=old b=old new=-"},
		{"strict", "'write @/new 1' 'sync @/new' 'sync @'", "a=old b=old new=1"},
	} {
		// The second power loss shows that what the first has restored is durable, and is still known to the model.
		_, have := runAnywhere(t, "host n1 runs ./toy anywhere {n} "+c.before+" later 'read @/a' 'read @/sub/b' 'read @/new'"+
			" 'write @/a lost'\ndisk "+c.disk+"\n1s unplug n1 for=1s\n3s unplug n1 for=1s")
		have = strings.NewReplacer("1 a=", "a=", ", 1 ", " ").Replace(have)
		if want := c.want + " " + c.want; have != want {
			t.Errorf("%s, %s:\nhave %s\nwant %s", c.disk, c.before, have, want)
		}
	}
}

func TestVerdictSaysWhatAPowerLossDropped(t *testing.T) {
	o, _ := runAnywhere(t, "host n1 runs ./toy anywhere {n} 'append @/a er' later 'read @/a'\n1s unplug n1 for=1s\n"+
		"expect never a=old$")
	if v := o.Violation; v == nil || len(v.Because) != 1 || !strings.HasPrefix(v.Because[0], "1s n1 lost power, and with it: 2 bytes of /") {
		t.Errorf("%+v", v)
	}
}

// Callers that build a plan themselves may leave its directory empty.
func TestPlanWithoutADirectoryRuns(t *testing.T) {
	command := filepath.Join(programtest.Toy(t), "toy") + " says hello"
	var out outputLog
	_, err := Run(t.Context(), &scenario.Plan{Groups: []scenario.Group{{Names: []string{"n1"}, Command: command}}, Date: scenario.DefaultDate, Settle: 1000}, nil, &out)
	if err != nil || len(out.lines) == 0 || out.lines[0] != "1 hello" {
		t.Errorf("%q, %v", out.lines, err)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
