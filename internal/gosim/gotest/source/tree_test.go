package source

import "testing"

func TestControlCharactersBecomeText(t *testing.T) {
	if have, want := Printable("\x1b[1;31mred\x1b[0m\tä\r\n\x1b[2J\a\r\u009b\xff"),
		"red\tä\n\\x1b[2J\\x07\\x0d\\x9b\uFFFD"; have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}
