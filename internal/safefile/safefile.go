// Package safefile writes files completely or not at all. Its errors say what prevents it, and what to do.
package safefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Create writes a new file, completely or not at all. The error is fs.ErrExist if the name is taken.
func Create(path, text string) error {
	if _, err := os.Lstat(path); err == nil {
		return fs.ErrExist
	}
	return writeAtomically(path, text, 0o644, os.Link) // fails if another process has taken the name meanwhile
}

// Replace writes a file atomically, whether it exists or not. It keeps the permissions of the file, and follows a
// symbolic link. It writes directly to anything that is not a regular file, such as a pipe or a device.
func Replace(path, text string) error {
	if stream := standardStream(path); stream != nil { // Opening a file again would overwrite what has been printed.
		_, err := stream.WriteString(forLog(text))
		return wrapWriteError(path, err)
	}
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(path); err == nil {
		if !info.Mode().IsRegular() {
			return wrapWriteError(path, os.WriteFile(path, []byte(text), 0o666))
		}
		mode = info.Mode().Perm()
		if real, err := filepath.EvalSymlinks(path); err == nil {
			path = real
		}
	}
	return wrapWriteError(path, writeAtomically(path, text, mode, os.Rename))
}

// writeAtomically writes text to a temporary file, and then calls publish to give it the name path. If another
// process has removed the temporary file as a leftover in the meantime, it starts again.
func writeAtomically(path, text string, mode fs.FileMode, publish func(temp, path string) error) error {
	writes.RLock()
	defer writes.RUnlock()
	for {
		temp, err := writeTemp(path, text, mode)
		if err != nil {
			return err
		}
		err = publish(temp, path)
		// Clean up, since the temporary name still exists if publish has failed, or has made a link instead of renaming.
		removeErr := os.Remove(temp)
		if lostTemp := err != nil && errors.Is(removeErr, fs.ErrNotExist); !lostTemp {
			return err
		}
	}
}

func wrapWriteError(path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot write %s: %w", path, Reason(err))
}

// writeTemp writes text to a temporary file beside path, syncs it to disk, and returns its name.
func writeTemp(path, text string, mode fs.FileMode) (name string, err error) {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*"+tempExtension)
	if err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			os.Remove(f.Name())
		}
	}()
	_, err = f.WriteString(text)
	err = errors.Join(err, f.Chmod(mode), f.Sync(), f.Close())
	return f.Name(), err
}
