package gyre

import "embed"

// ModelSource has the Go files of the simulator, the model of OpenZiti and its checks, as they were compiled. The
// command compares them with a checkout to find out whether it has that checkout's model. A revision could not tell:
// it is the same before and after an edit, and many builds have none.
//
// The patterns also take the internal packages that the model might import. Package checkout follows the imports.
//
//go:embed sim/[^._]*.go checker/[^._]*.go checker/*/[^._]*.go
//go:embed checker/internal/*/[^._]*.go checker/internal/property/*/[^._]*.go
//go:embed model/[^._]*.go model/*/[^._]*.go model/*/*/[^._]*.go scenarios/[^._]*.go scenarios/*/[^._]*.go
//go:embed internal/*/[^._]*.go internal/harness/*/[^._]*.go internal/zitibase/*/[^._]*.go
var ModelSource embed.FS
