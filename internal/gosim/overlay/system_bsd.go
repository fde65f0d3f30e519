//go:build unix && !linux

package overlay

import (
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// CPUTime returns the CPU time that all threads of a process have used, or 0 if that is unknown. It asks ps, because
// the interface of macOS for this needs cgo.
func CPUTime(pid int) time.Duration {
	out, _ := exec.Command("/bin/ps", "-o", "time=", "-p", strconv.Itoa(pid)).Output()
	minutes, seconds, _ := strings.Cut(strings.TrimSpace(string(out)), ":") // as in 125:03.57
	used, _ := time.ParseDuration(minutes + "m" + strings.Replace(seconds, ",", ".", 1) + "s")
	return used
}
