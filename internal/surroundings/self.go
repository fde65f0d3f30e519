package surroundings

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"gyre/internal/gocmd"
)

// OfThisTest returns the surroundings of the test binary that calls it, which must be in the directory of its package.
// Package os does not say which variables it has read, so those count that the package names in a call of os.Getenv or
// os.LookupEnv.
func OfThisTest() *Record {
	info, _ := debug.ReadBuildInfo()
	r := OfBuild(info)
	r.Zone = Zone(os.Environ())
	dir, _ := os.Getwd() // Without it, go list fails.
	read, _ := packages.LoadOrStore(dir, sync.OnceValue(func() testPackage { return readPackage(r.Tags) }))
	p := read.(func() testPackage)()
	r.Code = p.code
	r.AddEnv(os.Environ(), p.variables...)
	flag.Visit(func(f *flag.Flag) {
		switch {
		case f.Name == "test.short" && f.Value.String() == "true":
			r.Flags = append(r.Flags, "-"+f.Name)
		case !strings.HasPrefix(f.Name, "test.") && !strings.HasPrefix(f.Name, "gyre."):
			r.AddArg("-"+f.Name, f.Value.String())
		}
	})
	return r
}

// packages has a func() testPackage for each directory.
var packages sync.Map

// A testPackage is what the source of a package and its tests says.
type testPackage struct {
	code      string
	variables []string
}

var getenvCall = regexp.MustCompile(`\bos\.(?:Getenv|LookupEnv)\("(\w+)"\)`)

// readPackage reads the package in the working directory. Without its source or the go command, nothing is known.
func readPackage(tags string) (p testPackage) {
	files, _ := filepath.Glob("*.go") // The pattern is valid.
	if len(files) == 0 {
		return p
	}
	for _, file := range files {
		text, _ := os.ReadFile(file)
		for _, m := range getenvCall.FindAllSubmatch(text, -1) {
			p.variables = append(p.variables, string(m[1]))
		}
	}
	p.variables = slices.DeleteFunc(p.variables, func(name string) bool { return strings.HasPrefix(name, "GYRE_") })
	args := slices.Concat([]string{"list", "-tags=" + tags}, ListFlags(), []string{"."})
	out, _ := gocmd.New(context.Background(), "", args...).With("GOPROXY=off").Output()
	sources, _ := ParseSources(out)
	p.code = Code(sources)
	return p
}
