package overlay

import (
	"slices"
	"strings"
	"testing"
)

// A pipe may split the output of a process anywhere.
func TestInputFilterFindsRecordsAcrossWrites(t *testing.T) {
	const output = "a\x00\x00gyre: input open my\nfile\x00\x00gyre: input environ \x00b\x00gyre: failure\tc\n"
	want := []Input{{InputOpen, "my\nfile"}, {InputEnviron, ""}}
	for size := 1; size <= len(output); size++ {
		var rest strings.Builder
		var inputs []Input
		filter := &InputFilter{Output: &rest, Found: func(in Input) { inputs = append(inputs, in) }}
		for chunk := range slices.Chunk([]byte(output), size) {
			if n, err := filter.Write(chunk); n != len(chunk) || err != nil {
				t.Fatal(n, err)
			}
		}
		if rest.String() != "a\x00b\x00gyre: failure\tc\n" || !slices.Equal(inputs, want) {
			t.Errorf("writes of %d bytes: output %q, inputs %q", size, &rest, inputs)
		}
	}
}
