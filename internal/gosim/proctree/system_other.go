//go:build !linux

package proctree

import "time"

// Pause lets other processes run for about d.
func Pause(d time.Duration) { time.Sleep(d) }

// readFile returns nothing off Linux, where there is no /proc.
func readFile(string) string { return "" }

// isSleep is never true off Linux, where system calls cannot be seen.
func isSleep(string) bool { return false }
