package impact

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// A binary is one version of a test binary.
type binary struct {
	packages []*pkg // in the order of their initialization
	byPath   map[string]*pkg
	tested   []*pkg // the package under test and that of its external tests

	// compareWith sets these.
	harmful effects
	// changed has the packages that differ from the other version, or import one that does. No other package can name a
	// declaration of these.
	changed  map[*pkg]bool
	differs  map[*decl]bool     // the declarations that the other version lacks
	added    map[*decl]bool     // the methods among those that are new, and not merely edited
	required map[signature]bool // the methods of the interfaces in the other packages
	lookedUp map[string]bool    // the methods that those look up by name
}

// newBinary returns the binary with the given main package, which tests the package at path.
func newBinary(main *pkg, path string) *binary {
	b := &binary{byPath: map[string]*pkg{}}
	var add func(*pkg)
	add = func(p *pkg) {
		if b.byPath[p.path] == nil {
			b.byPath[p.path] = p
			for _, imported := range p.imports {
				add(imported)
			}
		}
	}
	add(main)
	b.packages = initializationOrder(b.byPath)
	b.tested = slices.DeleteFunc([]*pkg{b.byPath[path], b.byPath[path+"_test"]}, func(p *pkg) bool { return p == nil })
	return b
}

// initializationOrder sorts packages as the language specifies: the next is always the first, by import path, whose
// imports have been initialized.
func initializationOrder(byPath map[string]*pkg) (order []*pkg) {
	waitsFor, importers := map[string]int{}, map[string][]string{}
	var ready []string
	for path, p := range byPath {
		waitsFor[path] = len(p.imports)
		for _, imported := range p.imports {
			importers[imported.path] = append(importers[imported.path], path)
		}
		if len(p.imports) == 0 {
			ready = append(ready, path)
		}
	}
	for len(ready) > 0 {
		slices.Sort(ready)
		next := ready[0]
		order, ready = append(order, byPath[next]), ready[1:]
		for _, path := range importers[next] {
			waitsFor[path]--
			if waitsFor[path] == 0 {
				ready = append(ready, path)
			}
		}
	}
	return order
}

// compareWith finds the declarations of b that the other version does not have. An error says why that is not enough to
// tell which tests are affected. harmful has the effects that make a test affected.
func (b *binary) compareWith(other *binary, harmful effects) error {
	b.harmful, b.changed, b.differs, b.added = harmful, map[*pkg]bool{}, map[*decl]bool{}, map[*decl]bool{}
	for _, p := range b.packages {
		// A package that only one version has is reached through changed code, or changes the order of initialization.
		counterpart := other.byPath[p.path]
		if counterpart == nil || counterpart == p {
			continue
		}
		if p.IsImmutable() || counterpart.IsImmutable() {
			return fmt.Errorf("%s or one of its dependencies has changed", p.path)
		}
		b.changed[p] = true
		kept := map[digest]bool{}
		for _, d := range counterpart.declarations().all {
			kept[d.digest] = true
		}
		for _, d := range p.declarations().all {
			isSameMethod := func(m *decl) bool { return m.signature == d.signature }
			b.differs[d] = !kept[d.digest]
			b.added[d] = b.differs[d] && !slices.ContainsFunc(counterpart.declarations().methods[d.receiver], isSameMethod)
		}
	}
	if len(b.changed) > 0 {
		b.findDynamicCalls()
	}
	for _, path := range slices.Sorted(maps.Keys(b.byPath)) {
		if err := b.checkPackage(b.byPath[path], other); err != nil {
			return err
		}
	}
	return nil
}

// findDynamicCalls collects the methods of changed packages that the other packages may call.
func (b *binary) findDynamicCalls() {
	b.required = map[signature]bool{{name: "Error", results: 1}: true, anySignature("Error"): true}
	b.lookedUp = map[string]bool{}
	for _, p := range b.packages {
		if b.changed[p] {
			continue
		}
		for _, d := range p.declarations().all {
			for _, method := range d.interfaces {
				b.required[method] = true
			}
			for _, name := range d.lookedUp {
				b.lookedUp[name] = true
			}
		}
	}
}

// checkPackage returns an error if p may depend on the change in a way that its Go code does not show.
func (b *binary) checkPackage(p *pkg, other *binary) error {
	if p.Standard {
		return p.err
	}
	symbols, isNew := p.declarations().symbols, other.byPath[p.path] != p
	// Such files can include any other.
	isForeign := len(p.CgoFiles)+len(p.foreignFiles()) > 0 && (isNew || !p.IsImmutable() && b.harmful&includesFiles != 0)
	if isForeign || isNew && symbols != "" {
		return cmp.Or(p.err, fmt.Errorf("%s has cgo, assembly or a linkname", p.path))
	}
	for changed := range b.changed {
		if strings.Contains(symbols, changed.path+".") {
			return fmt.Errorf("%s names symbols of a changed package in assembly or a linkname", p.path)
		}
	}
	return p.err
}

// testOrder returns the names of the functions in the test files that go test may run, in the order of the source.
func (b *binary) testOrder() (names []string) {
	for _, p := range b.tested {
		for _, d := range p.declarations().all {
			hasPrefix := func(prefix string) bool { return strings.HasPrefix(d.name, prefix) }
			if d.inTests && d.kind == token.FUNC && slices.ContainsFunc([]string{"Test", "Fuzz", "Example"}, hasPrefix) {
				names = append(names, d.name)
			}
		}
	}
	return names
}
