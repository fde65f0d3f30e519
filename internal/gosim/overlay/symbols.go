package overlay

import (
	"debug/elf"
	"debug/gosym"
	"debug/macho"
	"debug/pe"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
)

// textStart is the address of a program's first instruction in the event logs of macOS and Windows. It must match
// gyreTextStart in _std/runtime/gyre_dpor_log.go.
const textStart = 1 << 22

var errNoLineTable = errors.New("it has no line table of Go")

// Symbols reads the table that maps program counters to source lines from a Go executable for this system.
func Symbols(program string) (*gosym.Table, error) {
	f, err := os.Open(program)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	read := elfLineTable
	switch runtime.GOOS {
	case "darwin":
		read = machoLineTable
	case "windows":
		read = peLineTable
	}
	lines, err := read(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", program, err)
	}
	return gosym.NewTable(nil, lines)
}

// SourceFiles returns the paths of the files from which a 64-bit ELF executable of Go was compiled. It reads only that
// part of the line table, while Symbols reads tens of megabytes.
func SourceFiles(program string) ([]string, error) {
	f, err := elf.Open(program)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	lines := f.Section(".gopclntab")
	if lines == nil || f.Class != elf.ELFCLASS64 {
		return nil, errNoLineTable
	}
	var header struct { // runtime.pcHeader, in which filetabOffset and pctabOffset enclose the names
		_          [6]uint64
		Begin, End int64
	}
	if err := binary.Read(lines.Open(), f.ByteOrder, &header); err != nil {
		return nil, err
	}
	names, err := io.ReadAll(io.NewSectionReader(lines, header.Begin, header.End-header.Begin))
	return strings.FieldsFunc(string(names), func(r rune) bool { return r == 0 }), err
}

// elfLineTable reads Go's table of program counters and lines from an ELF executable.
func elfLineTable(r io.ReaderAt) (*gosym.LineTable, error) {
	f, err := elf.NewFile(r)
	if err != nil {
		return nil, err
	}
	lines, text := f.Section(".gopclntab"), f.Section(".text")
	if lines == nil || text == nil {
		return nil, errNoLineTable
	}
	data, err := lines.Data()
	return gosym.NewLineTable(data, text.Addr), err
}

// machoLineTable reads Go's table of program counters and lines from a Mach-O executable. macOS loads a program at a
// random address, so the runtime reports program counters as if the code began at textStart, and so does the table.
func machoLineTable(r io.ReaderAt) (*gosym.LineTable, error) {
	f, err := macho.NewFile(r)
	if err != nil {
		return nil, err
	}
	lines := f.Section("__gopclntab")
	if lines == nil {
		return nil, errNoLineTable
	}
	data, err := lines.Data()
	return gosym.NewLineTable(data, textStart), err
}

// peLineTable reads Go's table of program counters and lines from a Windows executable. It finds the table by its
// symbol, because it has no section of its own in this format. As in the runtime's reports, the code begins at
// textStart.
func peLineTable(r io.ReaderAt) (*gosym.LineTable, error) {
	f, err := pe.NewFile(r)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(f.Symbols, func(s *pe.Symbol) bool { return s.Name == "runtime.pclntab" })
	if i < 0 {
		return nil, errNoLineTable
	}
	data, err := f.Sections[f.Symbols[i].SectionNumber-1].Data()
	if err != nil {
		return nil, err
	}
	return gosym.NewLineTable(data[f.Symbols[i].Value:], textStart), nil
}
