package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"time"
)

// runShop places ten orders, about one a second, and prints a history from which Gyre checks that no mail is lost.
// The line "call add mails ORDER" announces that the order's mail is about to be added to the set of mails that must be
// sent. The line "return" confirms it. After an error there is no confirmation, so the mail may be sent or not.
func runShop(db *sql.DB) {
	const orders = 10
	shop, _ := os.Hostname()
	for n := 1; n <= orders; n++ {
		order := fmt.Sprintf("%s-%d", shop, n)
		fmt.Println("call add mails", order)
		if err := placeOrder(db, order); err != nil {
			log.Println(order, err)
		} else {
			fmt.Println("return")
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// placeOrder stores an order and its mail in one transaction, so that there is never one without the other.
func placeOrder(db *sql.DB, order string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // it does nothing after a commit
	if _, err := tx.Exec("INSERT INTO orders (name) VALUES ($1)", order); err != nil {
		return err
	}
	if _, err := tx.Exec("INSERT INTO outbox (mail) VALUES ($1)", order); err != nil {
		return err
	}
	time.Sleep(900 * time.Millisecond) // the payment is made
	return tx.Commit()
}
