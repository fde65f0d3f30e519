package openziti_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
)

// TestUncreatableCorpusDirectoryIsReported: nobody can make a directory in /proc, although it exists.
func TestUncreatableCorpusDirectoryIsReported(t *testing.T) {
	_, stderr, code := cmdtest.Run(t, "fuzz", "--seeds", "1..1", "--corpus", "/proc/gyre")
	if code != command.ExitBadUsage || stderr != "gyre: corpus /proc/gyre: cannot create a directory in /proc (choose another path)\n" {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

// TestCampaignResumesAfterFullDisk fills the disk during a campaign. No file may be half-written, and findings that
// cannot be saved are printed with their scenarios. Once there is room again, the resumed campaign has the same
// findings.
func TestCampaignResumesAfterFullDisk(t *testing.T) {
	longtest.BeforeMerge(t, "it fills a disk three times")
	cmdtest.OneGoroutine(t, "TestFuzz has the same workers")
	if need.RanWithOwnMounts(t) {
		return
	}
	disk, wide := t.TempDir(), filepath.Join(t.TempDir(), "corpus")
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=24k"); err != nil { // six pages
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, 0); err != nil {
			t.Error(err)
		}
	})
	fill := func(pages int) {
		if err := os.WriteFile(filepath.Join(disk, "fill"), bytes.Repeat([]byte("x"), pages*4096), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const full = "no space left on device (make room, or name another place)\n"
	fuzz := []string{"fuzz", "--scenario", spinScenario(t), "-a", "ziti-1.0.0,ziti-1.1.8", "--seeds", "12..13", "--no-shrink", "--corpus"}
	if _, stderr, code := cmdtest.Run(t, append(fuzz, wide)...); code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	want := contents(t, wide)
	lost := len(want) - 2 // all findings but one: the journal is a file, too
	if lost < 1 {
		t.Fatal("too few findings: ", want)
	}

	fill(6)
	if _, stderr, code := cmdtest.Run(t, append(fuzz, disk)...); code != command.ExitBadUsage || !strings.HasSuffix(stderr, "cannot write: "+full) {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	if _, stderr, code := cmdtest.Run(t, append(fuzz, disk, "--resume")...); code != command.ExitBadUsage ||
		!strings.Contains(stderr, "(omit --resume)") {
		t.Errorf("exit code %d, %s", code, stderr)
	}

	fill(4) // for a journal and a finding
	stdout, stderr, code := cmdtest.Run(t, append(fuzz, disk)...)
	if code != command.ExitViolated || strings.Count(stderr, full) != lost || !strings.Contains(stderr, "resume it with gyre fuzz --resume --corpus "+disk) ||
		strings.Count(stdout, "\nnot saved: ") != lost || strings.Count(stdout, "\nsettle ") != lost {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	fill(0)
	if _, stderr, code := cmdtest.Run(t, append(fuzz, disk, "--resume")...); code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	have := contents(t, disk)
	delete(have, "fill")
	if len(have) != len(want) {
		t.Errorf("%d files, want %d", len(have), len(want))
	}
	for name, text := range want {
		if have[name] != text {
			t.Errorf("%s:\n%s\nwant\n%s", name, have[name], text)
		}
	}

	for name := range have {
		if err := os.Remove(filepath.Join(disk, name)); err != nil {
			t.Fatal(err)
		}
	}
	fill(4)
	stdout, stderr, code = cmdtest.Run(t, "corpus", "merge", "--into", disk, corpusDir)
	files, err := corpus.Find([]string{disk})
	if code != command.ExitBadUsage || !strings.HasSuffix(stderr, full) || err != nil || len(files) == 0 || strings.Count(stdout, "\n") != len(files) {
		t.Errorf("exit code %d, %d files\n%s%s", code, len(files), stdout, stderr)
	}
	for _, f := range files {
		if _, err := corpus.Read(f); err != nil {
			t.Error(err)
		}
	}
	if all := contents(t, disk); len(all) != len(files)+1 {
		t.Errorf("%d files, %d of them in the corpus", len(all), len(files))
	}
}

func TestResumeShrinksAFindingThatAFullDiskLeftUnshrunk(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks a finding three times")
	if need.RanWithOwnMounts(t) {
		return
	}
	disk, wide := t.TempDir(), t.TempDir()
	check.Must(t, syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=12k")) // for the journal, and one copy of the finding
	t.Cleanup(func() { check.Must(t, syscall.Unmount(disk, 0)) })
	fuzz := func(dir string, want int, flags ...string) (finding string) {
		_, stderr, code := cmdtest.Run(t, append([]string{"fuzz", "-j", "1", "--corpus", dir}, flags...)...)
		files, err := corpus.Find([]string{dir})
		if code != want || err != nil || len(files) != 1 {
			t.Fatalf("exit code %d, the files %q, %v\n%s", code, files, err, stderr)
		}
		return contents(t, dir)[filepath.Base(files[0])]
	}
	search := []string{"-a", "1.2.2", "--seeds", "3..3"}
	shrunk := fuzz(wide, command.ExitViolated, search...)
	if text := fuzz(disk, command.ExitViolated, search...); !strings.Contains(text, "not shrunk") {
		t.Fatalf("the disk had room for\n%s", text)
	}
	check.Must(t, syscall.Mount("tmpfs", disk, "tmpfs", syscall.MS_REMOUNT, "size=64k"))
	check.Equal(t, "the finding", fuzz(disk, command.ExitViolated, "--resume"), shrunk)
}

func TestFindingOutranksAFileThatCannotBeWritten(t *testing.T) {
	const scenario = "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n1m delete web on rtr1\nsettle 20m\n"
	path := filepath.Join(t.TempDir(), "s.txt")
	check.Must(t, os.WriteFile(path, []byte(scenario), 0o666))
	run, log := []string{"run", path, "-a", "ziti-2.1.0"}, filepath.Join(t.TempDir(), "events.log")
	check.Must(t, os.WriteFile(log, []byte(savedLog(t, "twins/events-ctrl1")), 0o666))
	for flag, args := range map[string][]string{
		"--junit=": run, "--sarif=": run, "--summary=": run, "--html=": run, "--svg=": run, "--export=ndjson=": run,
		"--reproduce=": {"check", log},
	} {
		_, stderr, code := cmdtest.Run(t, append(args, flag+"/dev/full")...)
		if code != command.ExitViolated || !strings.Contains(stderr, "no space left") {
			t.Errorf("gyre %s %s/dev/full: exit code %d, %s", args[0], flag, code, stderr)
		}
	}

	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	check.Must(t, err)
	defer full.Close()
	cmd := exec.Command(cmdtest.Binary, run...)
	var stderr strings.Builder
	cmd.Stdout, cmd.Stderr = full, &stderr
	cmd.Run()
	if code := cmd.ProcessState.ExitCode(); code != command.ExitViolated || strings.Count(stderr.String(), "no space") != 1 {
		t.Errorf("without room for the output: exit code %d, %s", code, &stderr)
	}
}

func TestEveryStrategyFailsForAFindingThatItCannotSave(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign with each strategy")
	if need.RanWithOwnMounts(t) {
		return
	}
	for _, strategy := range fuzz.Strategies() {
		disk := t.TempDir()
		check.Must(t, syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=4k")) // The journal takes the only page.
		t.Cleanup(func() { check.Must(t, syscall.Unmount(disk, 0)) })
		stdout, stderr, code := cmdtest.Run(t, "fuzz", "-a", "ziti-2.1.0-pre4", "--bug", "B13", "--strategy", strategy[0],
			"--seeds", "1..20", "--no-shrink", "--corpus", disk)
		if code != command.ExitViolated || !strings.Contains(stderr, "no space left") {
			t.Errorf("%s: exit code %d\n%s%s", strategy[0], code, stdout, stderr)
		}
	}
}
