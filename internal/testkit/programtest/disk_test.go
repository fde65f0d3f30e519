package programtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// The operations run on a small ext4 file system, which is really filled up or remounted. This needs root, so the test
// must stay out of the sandbox: in its user namespace, neither mount nor sudo works.
func TestDiskFaultsOnLinux(t *testing.T) {
	longtest.AtNight(t, "it mounts a file system, for which a check before a merge may lack the privileges")
	const script = `truncate -s 16M image && mkfs.ext4 -qF -b 4096 -m 0 image && mkdir disk && mount -o loop image disk &&
		cd disk && rmdir lost+found && exec "$@"`
	// A write can fail while blocks are only reserved, and those become free later. So this ends only when none is free.
	const fill = `for i in $(seq 100); do
		dd if=/dev/zero of=filler bs=4096 oflag=append conv=notrunc; fallocate -l 16M filler$i; sync -f .
		[ $i -ge 3 ] && [ $(stat -f -c %a .) -eq 0 ] && break
	done`
	faults := map[string]string{"full-disk": fill, "read-only-disk": "mount -o remount,ro ."}
	run := func(fault string, argv ...string) (string, error) {
		unshare := []string{"env", "FAULT=" + faults[fault], "unshare", "--mount", "--net", "sh", "-c", script, "sh"}
		argv = append(unshare, argv...)
		if os.Geteuid() != 0 && os.Getenv("CI") != "" { // A hosted runner has sudo.
			argv = append([]string{"sudo", "--non-interactive"}, argv...)
		}
		c := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
		c.Dir = t.TempDir()
		out, err := c.CombinedOutput()
		return strings.TrimSpace(string(out)), err
	}
	if out, err := run("", "true"); err != nil {
		t.Skipf("cannot mount an image of ext4, which needs root, or sudo and CI=true: %v: %s", err, out)
	}
	toy := filepath.Join(t.TempDir(), "toy")
	BuildToy(t, "build", "-o", toy)
	for _, c := range DiskFaults {
		out, err := run(c.Fault, append([]string{toy}, strings.Fields("disk 1 "+c.Operations+" exit")...)...)
		_, says, _ := strings.Cut(out, "\n")
		if says = strings.ReplaceAll(says, "\n", "; "); err != nil || says != c.Says {
			t.Errorf("%s: %s: %v\nLinux %s\n want %s", c.Fault, c.Operations, err, says, c.Says)
		}
	}
}
