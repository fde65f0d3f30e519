package ledger_test

import (
	"fmt"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

// Two policies together make a terminator wanted: one binds the service to the router, and one allows its rows.
func Example() {
	const router, service = 2, 1
	place := ledger.Place{Router: router, Service: service}
	l := ledger.New()

	l.Begin(&model.Entry{Verb: model.Bind, Router: router, Service: service, N: 1})
	fmt.Println("wanted after the service policy:", l.Rule(router, service).Want(0) == ledger.Wanted)
	l.Begin(&model.Entry{Verb: model.Allow, Router: router, Service: service})
	fmt.Println("wanted after the router policy:", l.Rule(router, service).Want(0) == ledger.Wanted)

	l.Begin(&model.Entry{Verb: model.CreateTerm, Router: router, Service: service, Term: model.NewTermID(router, 1, 1)})
	fmt.Println("rows:", len(l.Rows(place)))
	// Output:
	// wanted after the service policy: false
	// wanted after the router policy: true
	// rows: 1
}
