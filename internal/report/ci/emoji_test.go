package ci

import "testing"

func TestIsolatingAnEmojiSeparatesNoBackslashFromWhatItEscapes(t *testing.T) {
	for text, want := range map[string]string{
		"a:x://b_c": `a<span>:</span>x\://b\_c`,
		":a_b:":     `<span>:</span>a\_b<span>:</span>`,
		`:a\:`:      `:a\\:`,
		":a:b://_":  `<span>:</span>a<span>:</span>b\://\_`,
	} {
		if got := escapeMarkdown(text); got != want {
			t.Errorf("escapeMarkdown(%q) = %q, want %q", text, got, want)
		}
	}
}
