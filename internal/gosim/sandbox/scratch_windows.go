package sandbox

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// TempEnv is the environment variable that names the directory for temporary files on this system.
const TempEnv = "TMP"

func makeScratchDir() (string, error) { return os.MkdirTemp("", "gyre") }

// endChildrenWithProcess puts this process into a job, which its descendants inherit. The handle of the job is never
// closed, so Windows kills them when this process ends. The tests can run without that, so errors are ignored.
func endChildrenWithProcess() {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return
	}
	limits := &windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION{}
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(limits)), uint32(unsafe.Sizeof(*limits)))
	if err == nil {
		_ = windows.AssignProcessToJobObject(job, windows.CurrentProcess())
	}
}
