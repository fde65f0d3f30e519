package deploy_test

import (
	"errors"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"gyre/internal/testkit/need"
)

// A shell runs scripts in a directory of its own, where a script takes the place of gyre.
type shell struct {
	t   *testing.T
	dir string
}

func newShell(t *testing.T, gyre string) shell {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the scripts are for Linux")
	}
	need.Programs(t, "bash")
	s := shell{t, t.TempDir()}
	err := errors.Join(os.Mkdir(s.dir+"/bin", 0o777), os.WriteFile(s.dir+"/bin/gyre", []byte("#!/bin/sh\n"+gyre), 0o777))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// run runs a script, which stops at the first error as the steps of a job do. It returns the output.
func (s shell) run(script string, wantCode int) string {
	s.t.Helper()
	cmd := exec.Command("bash", "-e", "-c", script)
	// The test may itself run in a job, whose variables the scripts must not see.
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + s.dir + "/bin:" + os.Getenv("PATH"), "HOME=" + s.dir, "TOP=" + s.dir}
	out, _ := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != wantCode {
		s.t.Fatalf("%s\nexit code %d, want %d\n%s", script, code, wantCode, out)
	}
	return string(out)
}
