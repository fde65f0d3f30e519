package world

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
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

func TestLongLinesAreSplit(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	o := output{file: file}
	var sizes []int
	for _, text := range []string{"a\n\nb", strings.Repeat(".", 2*MaxLineSize), "c\nd"} {
		_, _ = file.WriteString(text)
		o.readLines(func(line string) { sizes = append(sizes, len(line)) })
	}
	if want := []int{1, 0, MaxLineSize, MaxLineSize, 2}; !slices.Equal(sizes, want) || string(o.line) != "d" {
		t.Errorf("lines of %v bytes, want %v; %q is left", sizes, want, o.line)
	}
	if !errors.As(limitError(""), new(sim.Limit)) {
		t.Error("too much output is not a limit")
	}
}
