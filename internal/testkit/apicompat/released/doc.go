// Package released has programs as others write them, for the exported names of earlier revisions. They must compile
// and work. released_test.go uses every name of the latest release; if it does not compile, the compiler names what
// broke.
package released
