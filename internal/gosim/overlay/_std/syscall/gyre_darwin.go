package syscall

import _ "unsafe" // for go:linkname

//go:linkname gyreDeliverSignal runtime.gyreDeliverSignal
func gyreDeliverSignal(signal uint32)

// gyreSignalSelf delivers a signal that a whole program sends to itself, and reports whether the signal is one.
func gyreSignalSelf(pid int, signal Signal) bool {
	if !gyreWholeProgram() || pid != Getpid() || signal == 0 {
		return false
	}
	gyreDeliverSignal(uint32(signal))
	return true
}

// The edits of exec_unix.go call the following functions. A simulated process has no children here, see gyreCheckChild.

func gyreChildAttr(attr *ProcAttr) *ProcAttr { return attr }
func gyrePrepareChild(path string) string    { return path }
func gyreRegisterChild(pid int) int          { return pid }
func gyreExecFailed()                        {}

func gyrePrepareExec(program string, _ []string) ([]string, error) {
	return nil, gyreRefuseChild(program)
}
