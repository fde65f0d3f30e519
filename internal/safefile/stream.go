package safefile

import (
	"errors"
	"os"
	"strings"

	"gyre/internal/cilog"
)

// IsStream reports whether writing to path replaces nothing: it is a pipe, a device, or the file to which the standard
// output or standard error of this process goes, under a name such as /dev/stdout.
func IsStream(path string) bool {
	info, err := os.Stat(path)
	return err == nil && (!info.Mode().IsRegular() && !info.IsDir() || standardStream(path) != nil)
}

// HasData reports whether Replace would destroy something at path.
func HasData(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0 && !IsStream(path)
}

// standardStream returns the open file of this process for which path is a name in /dev or /proc, or nil.
func standardStream(path string) *os.File {
	switch path {
	case "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1":
		return os.Stdout
	case "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2":
		return os.Stderr
	}
	return nil
}

// forLog returns the text of a file that goes to a standard stream, which may be the log of a CI job.
func forLog(text string) string {
	if strings.HasPrefix(text, "{") {
		return cilog.EscapeJSON(text)
	}
	return cilog.Escape(text)
}

// Append adds text to the end of a file, which it creates if necessary.
func Append(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err == nil {
		_, err = f.WriteString(text)
		err = errors.Join(err, f.Close())
	}
	return wrapWriteError(path, err)
}
