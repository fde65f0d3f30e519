package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"unsafe"
)

// sharedCases are about files that two processes use, and about calls that databases make.
var sharedCases = []fileCase{
	{"append by two processes", func(d string) []any {
		f := try(open(d+"/f", create|os.O_APPEND))
		f.WriteString("one ")
		out, err := relative("appends", d+"/f").CombinedOutput()
		f.WriteString("three")
		return []any{text(d + "/f"), string(out), err}
	}},
	{"mapped by two processes", func(d string) []any {
		f := try(open(d+"/f", create))
		f.Truncate(4096)
		m := try(syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		copy(m, "parent")
		out, err := relative("maps", d+"/f").CombinedOutput()
		return []any{string(m[:10]), string(out), err}
	}},
	{"a file handed over", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteString("one ")
		c := relative("inherits")
		c.ExtraFiles = []*os.File{f}
		err := c.Run()
		f.WriteString("two")
		return []any{text(d + "/f"), err}
	}},
	{"created by two processes", func(d string) []any {
		out, err := relative("creates", d+"/f").CombinedOutput()
		_, again := open(d+"/f", create|os.O_EXCL)
		return []any{string(out), err, again}
	}},
	{"removed by another process", func(d string) []any {
		f := try(open(d+"/f", create))
		out, err := relative("removes", d+"/f").CombinedOutput()
		_, gone := os.Stat(d + "/f")
		n, wrong := f.WriteString("still there")
		return []any{string(out), err, gone, n, wrong}
	}},
	{"preallocated", func(d string) []any {
		f := try(open(d+"/f", create))
		err := syscall.Fallocate(int(f.Fd()), 0, 0, 5000)
		size := try(f.Stat()).Size()
		const keep = 1
		more := syscall.Fallocate(int(f.Fd()), keep, 0, 9000)
		return []any{err, size, more, try(f.Stat()).Size(), syscall.Fallocate(int(f.Fd()), 0, -1, 5)}
	}},
	{"much preallocated", func(d string) []any {
		const much, keep = 2 << 20, 1
		f := try(open(d+"/f", create))
		f.WriteString("text")
		var saw []any
		for _, c := range [][3]int64{{0, 9, 2 * much}, {0, 0, much}, {keep, 0, 3 * much}, {0, -1, 4 * much}} {
			saw = append(saw, syscall.Fallocate(int(f.Fd()), uint32(c[0]), c[1], c[2]), try(f.Stat()).Size())
		}
		return append(saw, text(d + "/f")[:4], syscall.Fallocate(int(try(os.Open(d+"/f")).Fd()), 0, 0, 5*much))
	}},
	{"a hole", func(d string) []any {
		f := try(open(d+"/f", create))
		f.WriteAt([]byte("end"), 1<<20)
		b := make([]byte, 4)
		n, err := f.ReadAt(b, 1<<20-1)
		const data, hole = 3, 4
		at, wrong := f.Seek(0, data)
		first, worse := f.Seek(0, hole)
		return []any{string(b[:n]), err, at, wrong, first, worse, try(f.Stat()).Size()}
	}},
	{"parts of a write", func(d string) []any {
		f := try(open(d+"/f", create))
		parts := []syscall.Iovec{{Base: &[]byte("one ")[0], Len: 4}, {Base: &[]byte("two")[0], Len: 3}}
		n, _, err := syscall.Syscall(syscall.SYS_WRITEV, f.Fd(), uintptr(unsafe.Pointer(&parts[0])), 2)
		return []any{n, err, text(d + "/f")}
	}},
	{"names", func(d string) []any {
		os.Symlink("loop", d+"/loop")
		_, loop := open(d+"/loop", create)
		_, long := open(d+"/"+strings.Repeat("x", 256), create)
		os.MkdirAll(d+"/a/b", 0o777)
		into := os.Rename(d+"/a", d+"/a/b/c")
		_, file := open(d+"/f/", create)
		os.WriteFile(d+"/f", nil, 0o666)
		_, under := open(d+"/f/g", create)
		none := errors.Is(os.Chdir(d+"/none"), fs.ErrNotExist)
		return []any{loop, long, into, file, under, os.Remove(d + "/a"), os.Remove(d + "/a/b/."), none}
	}},
	{"modes", func(d string) []any {
		old := syscall.Umask(0o027)
		os.WriteFile(d+"/f", nil, 0o666)
		os.Mkdir(d+"/d", 0o777)
		syscall.Umask(old)
		first, second := try(os.Stat(d+"/f")).Mode(), try(os.Stat(d+"/d")).Mode()
		err := os.Chmod(d+"/f", 0o400)
		return []any{first, second, err, try(os.Stat(d + "/f")).Mode(), os.Chmod(d+"/none", 0o400)}
	}},
	{"a folder is synced", func(d string) []any {
		f := try(os.Open(d))
		return []any{f.Sync(), f.Close(), f.Sync()}
	}},
	{"copied", func(d string) []any {
		os.WriteFile(d+"/f", []byte("0123456789"), 0o666)
		f, g := try(os.Open(d+"/f")), try(open(d+"/g", create))
		f.Seek(5, io.SeekStart)
		n, err := io.Copy(g, f)
		return []any{n, err, text(d + "/g"), os.CopyFS(d+"/copy", os.DirFS(d)) != nil}
	}},
}

func init() {
	write := func(flags int, word string) func(args []string) {
		return func(args []string) {
			f, err := open(args[0], flags)
			if err != nil {
				fmt.Print(err.(*fs.PathError).Err)
				return
			}
			f.WriteString(word)
		}
	}
	relatives["appends"] = write(create|os.O_APPEND, "two ")
	relatives["creates"] = write(create|os.O_EXCL, "")
	relatives["removes"] = func(args []string) { fmt.Print(os.Remove(args[0])) }
	relatives["maps"] = func(args []string) {
		f := try(open(args[0], create))
		m := try(syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		fmt.Print(string(m[:6]))
		copy(m, "child ")
	}
}
