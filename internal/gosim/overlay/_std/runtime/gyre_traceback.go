package runtime

// Some programs parse their own stack traces, so the goroutine headers of a whole program do not mention its bubble.

// gyreTrimStatus removes the suffix that synctest adds to the status of a durably blocked goroutine.
func gyreTrimStatus(status string) string {
	const mark = " (durable)"
	if n := len(status) - len(mark); gyreWholeProgram() && n > 0 && status[n:] == mark {
		return status[:n]
	}
	return status
}

// gyreFinishHeader prints the rest of a goroutine header as goroutineheader does, but without the bubble.
func gyreFinishHeader(gp *g, minutes int64) {
	if minutes >= 1 {
		print(", ", minutes, " minutes")
	}
	if gp.lockedm != 0 {
		print(", locked to thread")
	}
	print("]:\n")
}
