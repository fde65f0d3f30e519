package gotest

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

const pipeTests = `package pipes

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"
)

// ask returns a channel whose value is lost if it is sent before somebody waits for it.
func ask() chan int {
	answer := make(chan int)
	go func() {
		select {
		case answer <- 7:
		default:
		}
	}()
	return answer
}

func Example() {
	fmt.Println(<-ask())
	// Output: 7
}

func TestReader(t *testing.T) {
	r, w, _ := os.Pipe()
	defer w.Close()
	go io.ReadAll(r)
	<-ask()
}

func TestWriter(t *testing.T) {
	r, w, _ := os.Pipe()
	defer r.Close()
	go w.Write(make([]byte, 1<<21))
	<-ask()
}

func TestDeadline(t *testing.T) {
	r, w, _ := os.Pipe()
	defer w.Close()
	r.SetDeadline(time.Now().Add(time.Second))
	io.ReadAll(r)
}

func TestChild(t *testing.T) {
	r, w, _ := os.Pipe()
	defer w.Close()
	c := exec.Command("sh", "-c", "sleep 0.01; echo")
	c.Stdout = w
	c.Start()
	r.Read(make([]byte, 1))
	c.Wait()
}
`

func TestOwnPipeDoesNotHideADeadlock(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "pipes", map[string]string{"a_test.go": pipeTests})
	r, _ := runSearch(t, func(c *Config) { c.Count = 20 })
	checkFindings(t, "the search", r,
		"new!: deadlock in pipes.Example: fmt.Println(<-ask())",
		"new!: deadlock in pipes.TestReader: <-ask()",
		"new!: deadlock in pipes.TestWriter: <-ask()")
	check.Equal(t, "the tests in real time", r.InRealTime(), 0)
}
