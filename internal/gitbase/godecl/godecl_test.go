package godecl

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

const (
	header = "package p\n\nimport (\n\t\"fmt\"\n\tr \"math/rand/v2\"\n)\n"
	get    = "\n// Get gets.\nfunc (c *Cache[K, V]) Get() { fmt.Print(`\nfunc raw() {}`) }\n"
	draw   = "\nfunc draw() int {\n\tvar n = 1\n\treturn r.IntN(n)\n}\n"
)

func TestDeclarationsAreFoundAlsoAfterASyntaxError(t *testing.T) {
	var names []string
	for _, d := range Decls([]byte(header + get + "func broken( {\n" + draw + "const (\n\ta = iota\n\tb\n)")) {
		names = append(names, d.Name)
	}
	check.Equal(t, "names", names, []string{"Cache.Get", "broken", "draw", "a"})
}

func TestSumDependsOnlyOnWhatIsCompiled(t *testing.T) {
	const whole, onlyFmt = header + get + draw, "package p\nimport \"fmt\"\n"
	withRand := "package p\nimport r \"math/rand/v2\"\n" + draw
	for name, c := range map[string]struct {
		files  []string // names and texts
		isSame bool
	}{
		"a comment":            {[]string{"a.go", "// Remark.\n" + whole}, true},
		"another order":        {[]string{"a.go", header + draw + get}, true},
		"other files":          {[]string{"b.go", onlyFmt + get, "c.go", withRand}, true},
		"an edit":              {[]string{"a.go", strings.Replace(whole, "= 1", "= 2", 1)}, false},
		"another import":       {[]string{"a.go", strings.Replace(whole, "/v2", "", 1)}, false},
		"an unused import":     {[]string{"b.go", header + get, "c.go", withRand}, false},
		"a missing import":     {[]string{"b.go", "package p\n" + get, "c.go", withRand}, false},
		"another directory":    {[]string{"dir/a.go", whole}, false},
		"a test file":          {[]string{"a_test.go", whole}, false},
		"another system":       {[]string{"a_plan9.go", whole}, false},
		"a build constraint":   {[]string{"a.go", "//go:build ignore\n\n" + whole}, false},
		"junk before it all":   {[]string{"a.go", "junk\n" + whole}, false},
		"junk after an import": {[]string{"a.go", header + "junk\n" + get + draw}, false},
	} {
		var sum uint64
		for i := 0; i < len(c.files); i += 2 {
			sum += Sum(c.files[i], []byte(c.files[i+1]))
		}
		check.Equal(t, name, sum == Sum("a.go", []byte(whole)), c.isSame)
	}
}

func TestRenamesAreFoundAmongOtherEdits(t *testing.T) {
	old := "func add(count int) {\n\tprint(count, \"count\")\n\tgone()\n}\n"
	now := "func plus(n int) {\n\t_ = 1\n\tprint(n, \"count\")\n}\n"
	got := FindRenames([]byte(old), []byte(now)).Apply([]byte(old))
	check.Equal(t, "renamed", string(got), "func plus(n int) {\n\tprint(n, \"count\")\n\tgone()\n}\n")
}
