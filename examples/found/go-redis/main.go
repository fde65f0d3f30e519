// Go-redis writes and reads keys. A command may fail, but must never return a wrong value. The server is miniredis.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"
)

func main() {
	if os.Args[1] == "serve" {
		if err := miniredis.NewMiniRedis().StartAddr(":6379"); err != nil {
			log.Fatal(err)
		}
		select {}
	}
	ctx, c := context.Background(), redis.NewClient(&redis.Options{Addr: "db:6379"})
	for worker := range 3 {
		go func() {
			for key := fmt.Sprint("key", worker); ; time.Sleep(time.Second) {
				var reply redis.Error // The server has no reason to refuse this command.
				if errors.As(c.Set(ctx, key, "value of "+key, 0).Err(), &reply) {
					fmt.Println("wrong value for SET:", reply)
				}
				if value, err := c.Get(ctx, key).Result(); err == nil && value != "value of "+key {
					fmt.Printf("wrong value for %s: %q\n", key, value)
				} else if err == nil {
					fmt.Println("answered")
				}
			}
		}()
	}
	select {}
}
