package requests

import (
	"embed"
	"os"
	"path/filepath"
	"sync"

	"gyre/internal/gosim/embedded"
	"gyre/internal/gosim/overlay"
)

//go:embed client/*.go hurl/*.go
var sources embed.FS

const packageDir = "internal/gosim/program/requests"

// library is the one module that the client needs. The go command downloads it unless it has built Gyre.
const (
	library     = "github.com/theory/jsonpath v0.20.0"
	librarySums = library + " h1:aaCHmrs+cJ9EddTBWCbislOpFl/DUOiD4yUDKvfIFy8=\n" +
		library + "/go.mod h1:Nit3A9Rdrcwjdpv7MamsDzAqwcbz1UjD8/QK0XC3DN4=\n"
)

// clientModule returns the files of the client's module.
func clientModule() embedded.Module {
	m := embedded.Read(sources, packageDir)
	m["go.mod"] = "module gyre\n\ngo 1.27\n\nrequire " + library + "\n"
	m["go.sum"] = librarySums
	m["go.work"] = "go 1.27\n\nuse .\n" // The cache may lie within a workspace.
	m["main.go"] = "package main\n\nimport \"gyre/" + packageDir + "/client\"\n\nfunc main() { client.Main() }\n"
	return m
}

// Executable returns the path of the client in the user's cache, whether or not it has been built.
var Executable = sync.OnceValue(func() string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(clientModule().Dir(cache, "requests", overlay.Revision()), "client")
})

// Build builds the client unless the cache has it. goCommand runs the go command in a directory, with Gyre's standard
// library.
func Build(goCommand func(dir string, args ...string) error) error {
	return clientModule().Build(Executable(), func(dir, output string) error {
		return goCommand(dir, "build", "-mod=readonly", "-buildvcs=false", "-ldflags=-w", "-o", output, ".")
	})
}
