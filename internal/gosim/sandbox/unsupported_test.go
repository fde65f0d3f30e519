package sandbox

import (
	"strings"
	"testing"
)

// Other systems get the command for a container, with the arguments quoted as they were typed.
func TestOtherSystemsGetContainerCommand(t *testing.T) {
	err := unsupportedOSError("darwin", []string{"run", "my kv.txt"})
	if !strings.HasSuffix(err.Error(), ` gyre "$@"' sh run 'my kv.txt'`) || !strings.Contains(err.Error(), "darwin") {
		t.Error(err)
	}
}
