package hosting

import (
	"testing"

	"gyre/gyretest"
	"gyre/model/hosting"
)

func TestRegistry(t *testing.T) {
	gyretest.TestHosting(t, gyretest.Hosting{}, newRegistry)
}

// TestRelease tests the registry of OpenZiti 2.1.0.
func TestRelease(t *testing.T) {
	gyretest.TestHosting(t, gyretest.Hosting{}, hosting.New)
}
