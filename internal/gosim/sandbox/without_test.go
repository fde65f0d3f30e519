package sandbox

import (
	"os"
	"path/filepath"
	"testing"
)

func TestForgoSetsTheNetworkAndAPrivateTemporaryDirectory(t *testing.T) {
	user := t.TempDir()
	for network, offline := range map[Network]bool{NoNetwork: true, RealNetwork: false} {
		t.Setenv(TempEnv, user)
		t.Setenv(scratchEnv, "")
		t.Setenv(offlineEnv, "inherited")
		if got := Temporary(); got != user {
			t.Errorf("before Forgo, Temporary() = %s, want %s", got, user)
		}
		cleanup, err := Forgo(network)
		if err != nil {
			t.Fatal(err)
		}
		if Offline() != offline || HasNetwork() != (!offline && !Inside()) {
			t.Errorf("network %d: Offline() = %v, HasNetwork() = %v", network, Offline(), HasNetwork())
		}
		private := os.TempDir()
		if filepath.Dir(private) != user || Temporary() != user {
			t.Errorf("the private directory is %s and the user's is %s, want %s", private, Temporary(), user)
		}
		cleanup()
		if _, err := os.Stat(private); err == nil {
			t.Errorf("%s is left", private)
		}
	}
}
