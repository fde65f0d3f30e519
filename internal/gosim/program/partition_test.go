package program

import (
	"strings"
	"testing"
)

func TestPartitionIsReadAndPrintedAsCut(t *testing.T) {
	p, err := Parse("kv.txt", "# kv\n\nhost n1,n2 runs ./kv\n5s partition n1 | n2 for=3s\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	if text := p.String(); !strings.Contains(text, " cut n1 | n2 for=3s\n") {
		t.Error(text)
	}
}
