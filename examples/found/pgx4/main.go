// Pgx4 queries Postgres through a pool. Each query must return soon after its context has ended.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/jackc/pgx/v4/pgxpool"
)

func main() {
	config, err := pgxpool.ParseConfig("postgres://postgres@db/postgres?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	config.LazyConnect = true
	pool, err := pgxpool.ConnectConfig(context.Background(), config)
	if err != nil {
		log.Fatal(err)
	}
	for range time.Tick(2 * time.Second) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		watchdog := time.AfterFunc(5*time.Second, func() { fmt.Println("overdue") })
		if _, err := pool.Exec(ctx, "select 1"); err == nil {
			fmt.Println("answered")
		}
		watchdog.Stop()
		cancel()
	}
}
