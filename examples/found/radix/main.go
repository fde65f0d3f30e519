// Radix writes keys through a pool. Commands may fail while the server is away, but not afterwards. The server is
// miniredis.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/mediocregopher/radix/v4"
)

func main() {
	if os.Args[1] == "serve" {
		if err := miniredis.NewMiniRedis().StartAddr(":6379"); err != nil {
			log.Fatal(err)
		}
		select {}
	}
	pool, err := radix.PoolConfig{}.New(context.Background(), "tcp", "db:6379")
	for ; err != nil; pool, err = (radix.PoolConfig{}).New(context.Background(), "tcp", "db:6379") {
		time.Sleep(time.Second)
	}
	for range 3 {
		go func() {
			for ; ; time.Sleep(time.Second) {
				ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
				if pool.Do(ctx, radix.Cmd(nil, "SET", "key", "value")) == nil {
					fmt.Println("answered")
				}
				cancel()
			}
		}()
	}
	select {}
}
