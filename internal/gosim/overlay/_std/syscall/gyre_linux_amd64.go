package syscall

// System calls that package syscall does not name, or not everywhere.
const (
	gyreStat      = SYS_NEWFSTATAT
	gyreRenameat2 = 316
	gyrePwritev2  = 328
	gyreCopyRange = 326
	gyreSyncfs    = 306
	gyreSendmmsg  = 307

	gyreMemfdCreate = 319
)

// gyreModern returns the call that does the same as an old one, or 0. Package syscall makes none of these, but programs
// that were translated from C do, such as modernc.org/sqlite.
//
//go:nosplit
//go:norace
func gyreModern(trap, a1, a2, a3 uintptr) (now, b1, b2, b3, b4 uintptr) {
	const noFollow, folder = 0x100, 0x200
	switch trap {
	case SYS_OPEN:
		return SYS_OPENAT, gyreFolder, a1, a2, a3
	case SYS_CREAT:
		return SYS_OPENAT, gyreFolder, a1, O_CREAT | O_WRONLY | O_TRUNC, a2
	case SYS_STAT:
		return gyreStat, gyreFolder, a1, a2, 0
	case SYS_LSTAT:
		return gyreStat, gyreFolder, a1, a2, noFollow
	case SYS_MKDIR:
		return SYS_MKDIRAT, gyreFolder, a1, a2, 0
	case SYS_UNLINK:
		return SYS_UNLINKAT, gyreFolder, a1, 0, 0
	case SYS_RMDIR:
		return SYS_UNLINKAT, gyreFolder, a1, folder, 0
	case SYS_RENAME:
		return SYS_RENAMEAT, gyreFolder, a1, gyreFolder, a2
	case SYS_LINK:
		return SYS_LINKAT, gyreFolder, a1, gyreFolder, a2
	case SYS_SYMLINK:
		return SYS_SYMLINKAT, a1, gyreFolder, a2, 0
	}
	return 0, 0, 0, 0, 0
}
