//go:build unix

package journal

import (
	"os"
	"syscall"
)

// lock claims a journal for this process, so that no shard runs twice at once. It fails if another process has claimed
// the journal. The claim ends when the file is closed or the process ends.
func lock(journal *os.File) error {
	return syscall.Flock(int(journal.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}
