// Outbox is a shop that sends a mail for each order, through a transactional outbox in Postgres. See README.md.
package main

import (
	"database/sql"
	"flag"
	"log"

	_ "github.com/lib/pq"
)

func main() {
	log.SetFlags(0)
	database := flag.String("db", "postgres://postgres@db/postgres?sslmode=disable", "the URL of the database")
	mailer := flag.String("mailer", "http://mailer:8025", "the URL of the mail service")
	fixed := flag.Bool("fixed", false, "let the relay delete what it has sent, instead of keeping a cursor")
	flag.Parse()
	db, err := sql.Open("postgres", *database)
	if err != nil {
		log.Fatal(err)
	}
	switch flag.Arg(0) {
	case "shop":
		runShop(db)
	case "relay":
		r := relay{db: db, mailer: *mailer}
		if *fixed {
			r.run(r.sendAndDelete)
		} else {
			r.run(r.sendAfterCursor)
		}
	case "mailer":
		runMailer()
	default:
		log.Fatal("usage: outbox [flags] shop|relay|mailer")
	}
}
