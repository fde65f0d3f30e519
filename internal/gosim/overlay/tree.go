package overlay

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// Tree says what a process and those that it has started are doing. The text changes whenever one of them does
// something, and is empty when all have ended. busy reports whether one of them is at work.
func Tree(pid int) (text string, busy bool) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, ok := bytes.Cut(stat, []byte(") ")) // the name before may have blanks
	if err != nil || !ok || after[0] == 'Z' || after[0] == 'X' {
		return "", false
	}
	ran, _ := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid))
	text, busy = fmt.Sprintf("%d %c %s", pid, after[0], ran), after[0] == 'R' || after[0] == 'D'
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for child := range strings.FieldsSeq(string(children)) {
		n, _ := strconv.Atoi(child)
		inner, works := Tree(n)
		text, busy = text+inner, busy || works
	}
	return text, busy
}

// Group returns the number of the group that a process belongs to, or 0 if it has ended.
func Group(pid int) int {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, _ := bytes.Cut(stat, []byte(") "))
	if fields := strings.Fields(string(after)); len(fields) > 2 {
		group, _ := strconv.Atoi(fields[2])
		return group
	}
	return 0
}

// Family returns the numbers of a process and of those that it has started, directly or not.
func Family(pid int) []int {
	all := []int{pid}
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid))
	for child := range strings.FieldsSeq(string(children)) {
		n, _ := strconv.Atoi(child)
		all = append(all, Family(n)...)
	}
	return all
}
