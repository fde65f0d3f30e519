package syscall

import _ "unsafe" // for go:linkname

//go:linkname gyreInitialEnv runtime.gyreInitialEnv
func gyreInitialEnv(name string) string

// gyreHostEnv returns one of the environment variables that tell a program the names of the simulated hosts, even if
// the program has cleared its environment. Getenv is tried first because saved schedules count its scheduling points.
//
//go:linkname gyreHostEnv
func gyreHostEnv(name string) string {
	if value, _ := Getenv(name); value != "" {
		return value
	}
	return gyreInitialEnv(name)
}
