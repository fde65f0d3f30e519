package main

import (
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"
)

const schema = `
CREATE TABLE IF NOT EXISTS orders (name text PRIMARY KEY);
CREATE TABLE IF NOT EXISTS outbox (id bigserial PRIMARY KEY, mail text NOT NULL);
CREATE TABLE IF NOT EXISTS relay AS SELECT 0::bigint AS last_sent`

// A relay passes the mails in the outbox to the mail service. It sends each at least once: it records a mail as sent
// only after the service has taken it.
type relay struct {
	db     *sql.DB
	mailer string
}

// run creates the tables, retrying until the database is up, and then calls sendNext for ever. It pauses when the
// outbox is empty, and after an error.
func (r relay) run(sendNext func() error) {
	const pause = 500 * time.Millisecond
	for {
		_, err := r.db.Exec(schema)
		if err == nil {
			break
		}
		log.Println(err)
		time.Sleep(pause)
	}
	for {
		err := sendNext()
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			log.Println(err)
		}
		if err != nil {
			time.Sleep(pause)
		}
	}
}

// sendAfterCursor sends the mail that follows the last one sent.
//
// This is the bug. A row gets its ID when it is inserted, but it becomes visible when its transaction commits. If a
// later ID is visible first, the cursor moves past the earlier one, whose mail is never sent.
func (r relay) sendAfterCursor() error {
	id, err := r.send("SELECT id, mail FROM outbox WHERE id > (SELECT last_sent FROM relay) ORDER BY id LIMIT 1")
	if err == nil {
		_, err = r.db.Exec("UPDATE relay SET last_sent = $1", id)
	}
	return err
}

// sendAndDelete sends the oldest mail in the outbox, and removes it. A row that commits late is found all the same.
func (r relay) sendAndDelete() error {
	id, err := r.send("SELECT id, mail FROM outbox ORDER BY id LIMIT 1")
	if err == nil {
		_, err = r.db.Exec("DELETE FROM outbox WHERE id = $1", id)
	}
	return err
}

var client = http.Client{Timeout: 3 * time.Second}

// send sends the mail that a query selects, and returns its ID.
func (r relay) send(query string) (id int64, err error) {
	var mail string
	if err := r.db.QueryRow(query).Scan(&id, &mail); err != nil {
		return 0, err
	}
	answer, err := client.Post(r.mailer+"/mails/"+mail, "", nil)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("sending %s: %s", mail, answer.Status)
	}
	return id, nil
}
