// Package check has the two assertions that tests with many small cases share.
package check

import (
	"reflect"
	"testing"
)

// Must ends the test if there is an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Equal reports an error unless got equals want. Empty slices are equal, whether or not they are nil.
func Equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	g, w := reflect.ValueOf(got), reflect.ValueOf(want)
	if bothEmpty := g.Kind() == reflect.Slice && g.Len()+w.Len() == 0; !bothEmpty && !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}
