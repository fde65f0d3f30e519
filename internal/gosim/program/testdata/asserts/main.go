// Asserts is a program with assertions of its own. It counts its starts in a file.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/antithesishq/antithesis-sdk-go/lifecycle"
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "child" {
		assert.Unreachable("a child runs", map[string]any{"of": os.Args[2]})
		fmt.Print("only this")
		return
	}
	starts, _ := os.ReadFile("starts")
	starts = append(starts, 'x')
	err := os.WriteFile("starts", starts, 0o666)
	fmt.Println("start", len(starts), err)
	lifecycle.SetupComplete(nil)
	assert.Always(len(starts) > 0, "it has started", nil)
	assert.Sometimes(len(starts) == 2, "it starts again", nil)
	if len(starts) == 4 {
		assert.Reachable("it starts a fourth time", nil)
	}
	time.Sleep(time.Second)
	assert.Always(len(starts) < 3, "it starts twice at most", map[string]any{"starts": len(starts)})
	if len(os.Args) > 1 {
		out, err := exec.Command("/proc/self/exe", "child", os.Args[1]).Output()
		fmt.Printf("the child says %q %v\n", out, err)
	}
	select {}
}
