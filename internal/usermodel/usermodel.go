// Package usermodel checks a history against a user's porcupine model. Porcupine calls a model in goroutines of its
// own, where a panic would end the process, so this package returns such a panic as an error.
package usermodel

import (
	"context"
	"fmt"

	"github.com/anishathalye/porcupine"
)

// Check is like porcupine.CheckOperations. It checks one partition after another, so the goroutine schedule does not
// decide between a panic and a contradiction. Partition runs in the caller's goroutine, and its panic is the caller's.
func Check(m porcupine.Model, operations []porcupine.Operation) (isLegal bool, err error) {
	parts := [][]porcupine.Operation{operations}
	if m.Partition != nil {
		parts = m.Partition(operations)
	}
	for _, part := range parts {
		g := &guard{model: m}
		if isLegal := porcupine.CheckOperations(g.guarded(), part); !isLegal || g.err != nil {
			return false, g.err
		}
	}
	return true, nil
}

// Step calls the function of m that porcupine would call.
func Step(m *porcupine.Model, state, input, output any) (ok bool, next any) {
	if m.StepContext != nil {
		return m.StepContext(context.Background(), state, input, output)
	}
	return m.Step(state, input, output)
}

// A guard records the first panic of a model.
type guard struct {
	model porcupine.Model
	err   error
}

func (g *guard) guarded() porcupine.Model {
	m := porcupine.Model{Init: g.init, Step: g.step, Equal: g.equal}
	if g.model.Hash != nil {
		m.Hash = g.hash
	}
	return m
}

// catch must be deferred.
func (g *guard) catch(function string) {
	if v := recover(); v != nil && g.err == nil {
		g.err = fmt.Errorf("%s of the model panicked: %v", function, v)
	}
}

func (g *guard) init() any {
	defer g.catch("Init")
	return g.model.Init()
}

func (g *guard) hash(state any) uint64 {
	defer g.catch("Hash")
	return g.model.Hash(state)
}

func (g *guard) equal(a, b any) bool {
	defer g.catch("Equal")
	if g.model.Equal == nil {
		return a == b
	}
	return g.model.Equal(a, b)
}

func (g *guard) step(state, input, output any) (ok bool, next any) {
	if g.err != nil { // Refusing every step makes porcupine give up.
		return false, state
	}
	defer func() {
		if g.err == nil {
			return
		}
		g.err = fmt.Errorf("%w\nthe input was %+v, and the output %+v", g.err, input, output)
		if output == nil {
			g.err = fmt.Errorf("%w (an unfinished operation has the output nil)", g.err)
		}
	}()
	defer g.catch("Step")
	return Step(&g.model, state, input, output)
}
