package runtime

// The header of a stack says nothing of the bubble that a whole program is: some programs read their stacks.

// gyreState returns what a goroutine waits for, as the header names it.
func gyreState(status string) string {
	const mark = " (durable)"
	if n := len(status) - len(mark); gyreHosted() && n > 0 && status[n:] == mark {
		return status[:n]
	}
	return status
}

// gyreHeaderEnds prints the rest of the header.
func gyreHeaderEnds(gp *g, minutes int64) {
	if minutes >= 1 {
		print(", ", minutes, " minutes")
	}
	if gp.lockedm != 0 {
		print(", locked to thread")
	}
	print("]:\n")
}
