package overlay

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// TreeState returns a snapshot of the scheduler state of a process and its descendants. The text changes whenever
// one of them runs, and is empty once the process has exited. busy reports whether any is running or waiting for
// the disk.
func TreeState(pid int) (text string, busy bool) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, ok := bytes.Cut(stat, []byte(") ")) // skip the command name, which may contain spaces
	// after[0] is the state: Z zombie, X dead, R running, D waiting for the disk.
	if err != nil || !ok || after[0] == 'Z' || after[0] == 'X' {
		return "", false
	}
	ran, _ := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid))
	text, busy = fmt.Sprintf("%d %c %s", pid, after[0], ran), after[0] == 'R' || after[0] == 'D'
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for child := range strings.FieldsSeq(string(children)) {
		n, _ := strconv.Atoi(child)
		childText, childBusy := TreeState(n)
		text, busy = text+childText, busy || childBusy
	}
	return text, busy
}

// ProcessGroup returns the ID of a process's group, or 0 if the process no longer exists.
func ProcessGroup(pid int) int {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, _ := bytes.Cut(stat, []byte(") "))
	if fields := strings.Fields(string(after)); len(fields) > 2 {
		group, _ := strconv.Atoi(fields[2])
		return group
	}
	return 0
}

// ProcessTree returns pid and the PIDs of all its descendants.
func ProcessTree(pid int) []int {
	all := []int{pid}
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for child := range strings.FieldsSeq(string(children)) {
		n, _ := strconv.Atoi(child)
		all = append(all, ProcessTree(n)...)
	}
	return all
}
