package install

import (
	"os"
	"strings"
	"testing"
)

func TestAdvisedImageHasTheGoThatGyreNeeds(t *testing.T) {
	module, err := os.ReadFile("../../go.mod")
	if want := "\ngo " + strings.TrimPrefix(GoImage, "golang:") + "."; !strings.Contains(string(module), want) {
		t.Errorf("go.mod does not ask for the Go of the image %s (%v)", GoImage, err)
	}
}
