package hosting

import (
	"testing"

	"gyre/gyretest"
	"gyre/model/hosting"
)

// TestRegistry tests the registry of OpenZiti 2.1.0. To test your own, pass the function that makes one.
func TestRegistry(t *testing.T) {
	gyretest.TestHosting(t, gyretest.Hosting{}, hosting.New)
}
