// Package houserules has only tests. They check the whole repository against the rules of CONTRIBUTING.md: determinism
// of the core, the direction of imports, the length of functions and lines, exported names, links, and the words of
// text for people.
package houserules
