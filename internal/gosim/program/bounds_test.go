package program

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/sim"
)

func TestRunEndsAtTheLimitOfOutput(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	w := &world{outputSize: maxOutputSize - len("fits\n")}
	p := &process{world: w, host: &host{name: "n1"}, output: &output{file: file}, asserts: &output{}}
	out := sim.NewOutbox[Message](nil)
	_, _ = file.WriteString("fits\ntoo much\n")
	defer func() {
		aborted, _ := recover().(systemError)
		if !errors.As(aborted.error, new(sim.Limit)) || !strings.HasPrefix(aborted.Error(), "n1: ") {
			t.Errorf("the run ends with %v", aborted.error)
		}
		if len(out.Effects()) != 1 {
			t.Errorf("want the line that fits, have %+v", out.Effects())
		}
	}()
	p.collectOutput(out)
}

// BenchmarkOutputWithoutNewlines shows that the time is linear in the output: both sizes have the same throughput.
func BenchmarkOutputWithoutNewlines(b *testing.B) {
	for name, size := range map[string]int{"4MB": 4 << 20, "64MB": 64 << 20} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(size))
			dots := strings.Repeat(".", 1024)
			for b.Loop() {
				file, err := os.Create(filepath.Join(b.TempDir(), "output"))
				if err != nil {
					b.Fatal(err)
				}
				o := output{file: file}
				for range size / len(dots) {
					_, _ = file.WriteString(dots)
					o.readLines(func(string) {})
				}
				file.Close()
			}
		})
	}
}

func TestPrintedCommandsPassThePathAsOneArgument(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	for path, want := range map[string]string{
		"kv.txt": "kv.txt", "my kv's $HOME; `id` *.txt": "my kv's $HOME; `id` *.txt", "-kv.txt": "./-kv.txt", "~a": "~a",
	} {
		out, err := exec.Command("sh", "-c", `gyre() { printf '%s|' "$@"; }; `+RunCommand(path)).Output()
		if err != nil || string(out) != "run|"+want+"|" {
			t.Errorf("%s gives the arguments %s, %v", RunCommand(path), out, err)
		}
	}
}
