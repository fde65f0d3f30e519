// Tickets is a service that sells numbered tickets, and sometimes sells one twice. It has no scenario, so that
// gyre init can write one.
package main

import (
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"os"

	_ "github.com/lib/pq"
)

const sellTicket = `
UPDATE tickets SET buyer = $1 WHERE id = (
	SELECT id FROM tickets WHERE buyer IS NULL ORDER BY id LIMIT 1
) RETURNING id`

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /buy", func(w http.ResponseWriter, r *http.Request) {
		var id int
		err := db.QueryRowContext(r.Context(), sellTicket, r.FormValue("buyer")).Scan(&id)
		reply(w, id, err)
	})
	http.HandleFunc("GET /available", func(w http.ResponseWriter, r *http.Request) {
		var count int
		err := db.QueryRowContext(r.Context(), "SELECT count(*) FROM tickets WHERE buyer IS NULL").Scan(&count)
		reply(w, count, err)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func reply(w http.ResponseWriter, number int, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(w, number)
}
