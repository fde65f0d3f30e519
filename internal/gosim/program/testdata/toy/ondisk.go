package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// ondisk does with files what servers do, and prints what comes of it: the same on Linux and when it is played. Errors
// are printed without their paths.
func ondisk([]string) {
	for _, c := range append(fileCases, sharedCases...) {
		dir := try(os.MkdirTemp(".", "case"))
		for i, said := range c.do(dir) {
			if err, ok := said.(error); ok {
				if path := (*fs.PathError)(nil); errors.As(err, &path) {
					said = path.Op + ": " + path.Err.Error()
				} else if link := (*os.LinkError)(nil); errors.As(err, &link) {
					said = link.Op + ": " + link.Err.Error()
				}
			}
			fmt.Printf("%s: %d %v\n", c.name, i, said)
		}
		os.RemoveAll(dir)
	}
}

func text(name string) string {
	b, err := os.ReadFile(name)
	if err != nil {
		return "none"
	}
	return string(b)
}

func open(name string, flags int) (*os.File, error) { return os.OpenFile(name, flags, 0o666) }

const create = os.O_CREATE | os.O_RDWR

// A fileCase is a line of what is done, and what it returns.
type fileCase struct {
	name string
	do   func(dir string) []any
}

var fileCases = []fileCase{
	{"append", func(d string) []any {
		a, b := try(open(d+"/f", create|os.O_APPEND)), try(open(d+"/f", create|os.O_APPEND))
		a.WriteString("one ")
		b.WriteString("two ")
		a.WriteString("three")
		_, err := a.WriteAt([]byte("x"), 0)
		return []any{text(d + "/f"), err, try(a.Seek(0, io.SeekCurrent))}
	}},
	{"exclusive", func(d string) []any {
		_, first := open(d+"/f", create|os.O_EXCL)
		_, second := open(d+"/f", create|os.O_EXCL)
		return []any{first, second, errors.Is(second, fs.ErrExist)}
	}},
	{"flock", func(d string) []any {
		a, b := try(open(d+"/f", create)), try(open(d+"/f", create))
		said := []any{
			syscall.Flock(int(a.Fd()), syscall.LOCK_EX), syscall.Flock(int(b.Fd()), syscall.LOCK_EX|syscall.LOCK_NB),
			syscall.Flock(int(a.Fd()), syscall.LOCK_SH), syscall.Flock(int(b.Fd()), syscall.LOCK_SH|syscall.LOCK_NB),
		}
		start := time.Now()
		time.AfterFunc(pause, func() { a.Close() })
		return append(said, syscall.Flock(int(b.Fd()), syscall.LOCK_EX), time.Since(start) >= pause)
	}},
	{"locks of a part, between processes", func(d string) []any {
		f := try(open(d+"/f", create))
		lock := syscall.Flock_t{Type: syscall.F_WRLCK, Len: 10}
		err := syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &lock)
		out, wrong := exec.Command(try(os.Executable()), "lock", d+"/f").CombinedOutput()
		start := time.Now()
		time.AfterFunc(pause, func() { f.Close() })
		waited, worse := exec.Command(try(os.Executable()), "lock", d+"/f", "wait").CombinedOutput()
		return []any{err, string(out), wrong, string(waited), worse, time.Since(start) >= pause}
	}},
	{"locks of a process that was killed", func(d string) []any {
		c := exec.Command(try(os.Executable()), "lock", d+"/f", "keep")
		out := try(c.StdoutPipe())
		c.Start()
		out.Read(make([]byte, 100))
		f := try(open(d+"/f", create))
		before := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		c.Process.Kill()
		return []any{before, c.Wait(), syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)}
	}},
	{"renamed while open", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteString("one ")
		err := os.Rename(d+"/f", d+"/g")
		f.WriteString("two")
		return []any{err, text(d + "/f"), text(d + "/g")}
	}},
	{"renamed over an open file", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteString("old")
		os.WriteFile(d+"/g", []byte("new"), 0o666)
		err := os.Rename(d+"/g", d+"/f")
		b := make([]byte, 9)
		n, _ := f.ReadAt(b, 0)
		return []any{err, text(d + "/f"), string(b[:n]), try(f.Stat()).Sys().(*syscall.Stat_t).Nlink}
	}},
	{"renamed over a folder", func(d string) []any {
		os.Mkdir(d+"/d", 0o777)
		os.Mkdir(d+"/e", 0o777)
		os.WriteFile(d+"/e/f", nil, 0o666)
		os.WriteFile(d+"/g", nil, 0o666)
		return []any{os.Rename(d+"/g", d+"/d"), os.Rename(d+"/d", d+"/e"), os.Rename(d+"/e", d+"/d"), os.Remove(d + "/d")}
	}},
	{"removed while open", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteString("one ")
		err := os.Remove(d + "/f")
		f.WriteString("two")
		b := make([]byte, 9)
		n, _ := f.ReadAt(b, 0)
		_, gone := os.Stat(d + "/f")
		return []any{err, string(b[:n]), gone, f.Sync(), os.Remove(d + "/f")}
	}},
	{"truncate", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteString("12345")
		err := f.Truncate(2)
		f.WriteString("x")
		size := try(f.Stat()).Size()
		g := try(open(d+"/f", os.O_RDWR|os.O_TRUNC))
		return []any{err, size, try(g.Stat()).Size(), f.Truncate(-1)}
	}},
	{"mapped", func(d string) []any {
		f := try(open(d+"/f", create))
		f.Truncate(5000)
		m := try(syscall.Mmap(int(f.Fd()), 0, 5000, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		copy(m, "by memory")
		b := make([]byte, 9)
		f.ReadAt(b, 0)
		f.WriteAt([]byte("by a call"), 4096)
		seen := string(m[4096:][:9])
		return []any{string(b), seen, syscall.Munmap(m)}
	}},
	{"listing", func(d string) []any {
		for _, name := range []string{"b", "a", "c/d"} {
			os.MkdirAll(filepath.Dir(d+"/"+name), 0o777)
			os.WriteFile(d+"/"+name, nil, 0o600)
		}
		os.Symlink("b", d+"/s")
		var names []string
		for _, e := range try(os.ReadDir(d)) {
			names = append(names, e.Name()+e.Type().String()+try(e.Info()).Mode().String())
		}
		return []any{strings.Join(names, " "), try(os.Readlink(d + "/s")), len(try(filepath.Glob(d + "/[ab]")))}
	}},
	{"times", func(d string) []any {
		age := func(name string) any { return time.Since(try(os.Stat(d + "/" + name)).ModTime()).Round(pause) }
		start := time.Now().Add(-pause / 2) // the file system's clock is not exact
		f := try(open(d+"/f", create))
		f.WriteString("x")
		f.Close()
		early := try(os.Stat(d + "/f")).ModTime().Before(start)
		time.Sleep(2 * pause)
		os.WriteFile(d+"/g", nil, 0o666)
		old := age("f").(time.Duration) >= 2*pause
		return []any{early, old, age("g").(time.Duration) < 2*pause, os.Chtimes(d+"/f", start, start.Add(-time.Hour)),
			age("f").(time.Duration) >= time.Hour, age("f").(time.Duration) < 2*time.Hour}
	}},
	{"wrong", func(d string) []any {
		_, none := open(d+"/none/f", create)
		_, folder := open(d, os.O_WRONLY)
		f := try(open(d+"/f", os.O_CREATE|os.O_RDONLY))
		_, read := f.WriteString("x")
		f.Close()
		return []any{none, folder, read, f.Sync(), os.Mkdir(d, 0o777), os.Remove(d + "/none"), os.Link(d+"/f", d+"/f")}
	}},
	{"random", func(string) []any {
		var a, b [16]byte
		f := try(os.Open("/dev/urandom"))
		io.ReadFull(f, a[:])
		io.ReadFull(f, b[:])
		return []any{a != b}
	}},
}

// lock locks a file for others: part of it, at once or when it is free, or all for ever.
func lock(args []string) {
	f := try(open(args[0], create))
	how := syscall.F_SETLK
	switch len(args) {
	case 2:
		how = syscall.F_SETLKW
		if args[1] == "keep" {
			fmt.Println(syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
			time.Sleep(time.Hour)
		}
	}
	fmt.Print(syscall.FcntlFlock(f.Fd(), how, &syscall.Flock_t{Type: syscall.F_WRLCK, Start: 5, Len: 10}))
}
