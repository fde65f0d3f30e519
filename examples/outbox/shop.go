package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"time"
)

// runShop takes about one order a second for a while. It tells Gyre about each in the form that "expect set" reads:
// once the order is committed, its mail belongs to the set of those that must be sent.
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
