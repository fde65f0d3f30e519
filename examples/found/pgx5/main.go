// Pgx5 queries Postgres from more goroutines than its pool has connections. Each query must return soon after its
// context has ended.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	pool, err := pgxpool.New(context.Background(), "postgres://postgres@db/postgres?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	for range 8 {
		go func() {
			for ; ; time.Sleep(5 * time.Second) {
				ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
				watchdog := time.AfterFunc(5*time.Second, func() { fmt.Println("overdue") })
				if _, err := pool.Exec(ctx, "select 1"); err == nil {
					fmt.Println("answered")
				}
				watchdog.Stop()
				cancel()
			}
		}()
	}
	select {}
}
