package syscall

// System calls that package syscall does not name, or not everywhere.
const (
	gyreStat      = SYS_FSTATAT
	gyreRenameat2 = 276
	gyrePwritev2  = 287
	gyreCopyRange = 285
	gyreSyncfs    = 267
	gyreSendmmsg  = 269

	gyreMemfdCreate = 279
)

// gyreModern returns 0: arm64 has no old calls.
//
//go:nosplit
//go:norace
func gyreModern(_, _, _, _ uintptr) (now, b1, b2, b3, b4 uintptr) { return 0, 0, 0, 0, 0 }
