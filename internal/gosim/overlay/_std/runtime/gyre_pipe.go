package runtime

import _ "unsafe" // for go:linkname

// A pipe from os.Pipe is private until the program asks for one of its descriptors, which it must do to pass the pipe
// to a child process or to C. Only another goroutine can wake a goroutine that waits for a private pipe, so that wait
// does not rule out a deadlock. Package testing reads the output of every Example from such a pipe.

// gyrePipes has the ends of the private pipes of a standalone program, by their descriptors. The run token guards it.
var gyrePipes [1024]gyrePipeEnd

type gyrePipeEnd struct {
	isPrivate bool
	other     int32     // the descriptor of the other end
	poll      *pollDesc // nil until a goroutine has waited for this end
}

// gyreAddPipe records a new private pipe.
//
//go:linkname gyreAddPipe
func gyreAddPipe(r, w int) {
	if gyreStandalone() && max(r, w) < len(gyrePipes) {
		gyrePipes[r] = gyrePipeEnd{isPrivate: true, other: int32(w)}
		gyrePipes[w] = gyrePipeEnd{isPrivate: true, other: int32(r)}
	}
}

// gyreForgetPipe is called when a descriptor is closed or handed to the program.
//
//go:linkname gyreForgetPipe
func gyreForgetPipe(fd uintptr) {
	if gyreIsPrivatePipe(fd) {
		gyrePipes[gyrePipes[fd].other].isPrivate, gyrePipes[fd].isPrivate = false, false
	}
}

func gyreIsPrivatePipe(fd uintptr) bool {
	return fd < uintptr(len(gyrePipes)) && gyrePipes[fd].isPrivate
}

// gyreNotePollWait is called before a goroutine waits for pd.
func gyreNotePollWait(pd *pollDesc) {
	if gyreIsPrivatePipe(pd.fd) {
		gyrePipes[pd.fd].poll = pd
	}
}

// gyrePrivatePipeWaiters returns the number of goroutines that are parked on private pipes.
func gyrePrivatePipeWaiters() (n int) {
	for i := range gyrePipes {
		end := &gyrePipes[i]
		if end.isPrivate && end.poll != nil && (end.poll.rg.Load() > pdWait || end.poll.wg.Load() > pdWait) {
			n++
		}
	}
	return n
}
