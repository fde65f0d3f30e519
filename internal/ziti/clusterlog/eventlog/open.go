package eventlog

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"io"
	"os"
	"slices"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"gyre/internal/textfile"
)

// This file opens a log file, which may be compressed.

// open opens the file, or stdin if its name is "-". It undoes compression, and also
// line wrapping unless the file is followed. A followed file is positioned after what was read before.
func (f *File) open(stdin io.Reader) error {
	raw := stdin
	f.close = func() {}
	var seekable *os.File // nil unless the text is read straight from a file
	if f.Name != "-" {
		file, err := os.Open(f.Name)
		if err != nil {
			return err
		}
		raw, seekable, f.close = file, file, func() { file.Close() }
	}
	f.lines = bufio.NewReaderSize(raw, sampleMax)

	decompressed, err := f.decompressor()
	if err != nil {
		return err
	}
	if decompressed != nil {
		f.lines, seekable = bufio.NewReaderSize(decompressed, sampleMax), nil
	}
	_, _ = f.lines.Peek(1) // This fills the buffer, without waiting for more than a pipe has.
	sample, _ := f.lines.Peek(f.lines.Buffered())
	beginning := textfile.Decode(sample)
	if offsetsDiffer := beginning != string(sample); offsetsDiffer {
		seekable = nil
	}
	f.lines = bufio.NewReaderSize(textfile.WithNewlines(textfile.NewReader(f.lines)), lineMax)
	if f.follow == nil {
		if w := detectWrapping([]byte(textfile.UnixLineEnds(beginning))); w != nil {
			f.lines, f.Unwrapped = bufio.NewReaderSize(&unwrapper{wrapping: w, from: f.lines}, lineMax), true
		}
	}
	return f.seekToResume(seekable)
}

// decompressor returns a reader that decompresses f.lines, or nil if the first bytes show no compression. For a format
// that is not supported, it closes the file and returns ErrPacked.
func (f *File) decompressor() (io.Reader, error) {
	magic, _ := f.lines.Peek(4)
	switch {
	case bytes.HasPrefix(magic, []byte(gzipMagic)):
		return gzip.NewReader(f.lines)
	case bytes.HasPrefix(magic, []byte(bzip2Magic)):
		return bzip2.NewReader(f.lines), nil
	case string(magic) == zstdMagic:
		z, err := zstd.NewReader(f.lines, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
		if err != nil {
			return nil, err
		}
		closeFile := f.close
		f.close = func() { z.Close(); closeFile() }
		return z, nil
	case slices.Contains([]string{zipMagic, xzMagic, sevenZipMagic, lz4Magic}, string(magic)):
		f.close()
		return nil, ErrPacked
	}
	return nil, nil
}
