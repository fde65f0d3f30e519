package impact

import (
	"fmt"
	"go/token"
	"maps"
	"slices"
	"strings"
)

// A walk collects what a run can execute in the changed packages of a binary.
type walk struct {
	*binary
	affected bool // the run can execute a declaration that differs, or has a harmful effect

	reached    map[*decl]bool
	selected   map[string]bool    // the names that reached code selects
	interfaces map[signature]bool // the methods of the interfaces that it has
	reflects   bool
	uncalled   []*decl // the methods of reached types that nothing has been seen to call
}

// setUp returns the walk over what runs before every test. The initialization of the standard library is left out,
// because it neither reads the user's files nor has values of the user's types.
func (b *binary) setUp() *walk {
	w := &walk{binary: b, reached: map[*decl]bool{}, selected: map[string]bool{}, interfaces: map[signature]bool{}}
	for _, p := range b.packages {
		if p.Standard {
			continue
		}
		for _, d := range p.declarations().all {
			// A method that is declared for an alias belongs to a type that has another name.
			receivers := p.lookUp(reference{name: d.receiver})
			if d.runsFirst() || slices.ContainsFunc(receivers, func(t *decl) bool { return t.isAlias }) {
				w.visit(d)
			}
		}
	}
	w.visitMethods()
	return w
}

// affects reports whether the change can affect the named test, which runs after what w has walked over.
func (w walk) affects(test string) bool {
	w.reached, w.selected, w.interfaces = maps.Clone(w.reached), maps.Clone(w.selected), maps.Clone(w.interfaces)
	w.uncalled = slices.Clone(w.uncalled)
	exists := false
	for _, p := range w.tested {
		for _, d := range p.lookUp(reference{name: test}) {
			exists = exists || d.inTests
			w.visit(d)
		}
	}
	if strings.HasPrefix(test, "Fuzz") { // Package testing reads its corpus.
		w.addEffects(opensFiles)
	}
	w.visitMethods()
	return w.affected || !exists
}

func (w *walk) visit(d *decl) {
	switch {
	case w.affected || w.reached[d]:
		return
	case !w.changed[d.pkg]:
		w.addEffects(d.allEffects())
		return
	}
	w.reached[d], w.affected = true, w.differs[d]
	w.addEffects(d.ownEffects())
	for _, name := range slices.Concat(d.selected, d.lookedUp) {
		w.selected[name] = true
	}
	for _, method := range d.interfaces {
		w.interfaces[method] = true
	}
	w.uncalled = append(w.uncalled, d.methods()...)
	for _, used := range d.uses() {
		w.visit(used)
	}
}

func (w *walk) addEffects(e effects) {
	w.affected, w.reflects = w.affected || e&w.harmful != 0, w.reflects || e&looksUpMethods != 0
}

// visitMethods visits the methods that can be called, until that leads to no further ones. A method that an interface
// has counts even if nothing calls it, since it decides type assertions.
func (w *walk) visitMethods() {
	for progress := true; progress && !w.affected; {
		methods := w.uncalled
		w.uncalled, progress = nil, false
		for _, m := range methods {
			sig := m.signature
			if w.added[m] { // Whatever its signature, it may hide a promoted method that an interface has.
				sig = anySignature(m.name)
			}
			isDynamic := w.interfaces[sig] || w.required[sig] || w.lookedUp[m.name]
			if w.selected[m.name] || isDynamic || w.reflects && token.IsExported(m.name) {
				w.visit(m)
				progress = true
			} else {
				w.uncalled = append(w.uncalled, m)
			}
		}
	}
}

// initOrder describes the order in which the setup runs. It has the packages with an initialization that matters and,
// for those that have changed, what that consists of. The variables to which it refers decide its order too.
func (w *walk) initOrder() []string {
	if len(w.changed) == 0 {
		return nil
	}
	var standard, order []string
	for _, p := range w.packages {
		switch all := p.declarations().all; {
		case !slices.ContainsFunc(all, (*decl).runsFirst):
		case p.Standard: // These are ready before any package that can use them.
			standard = append(standard, p.path)
		default:
			order = append(order, p.path)
			for _, d := range all {
				if w.reached[d] && (d.kind == token.VAR || d.runsFirst()) {
					order = append(order, fmt.Sprintf("%x", d.digest))
				}
			}
		}
	}
	slices.Sort(standard)
	return append(standard, order...)
}
