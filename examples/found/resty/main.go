// Resty posts orders from several goroutines, with retries. Each body that arrives whole must be one order.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/go-resty/resty/v2"
)

type order struct{ Worker, Number int }

func main() {
	if os.Args[1] == "serve" {
		log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if body, err := io.ReadAll(r.Body); err == nil && json.Unmarshal(body, new(order)) != nil {
				fmt.Printf("damaged body %q\n", body)
			}
		})))
	}
	c := resty.New().SetTimeout(5 * time.Second).SetRetryCount(3)
	for worker := range 4 {
		go func() {
			for n := 0; ; n++ {
				if _, err := c.R().SetBody(order{worker, n}).Post("http://server/orders"); err == nil {
					fmt.Println("answered")
				}
				time.Sleep(time.Second)
			}
		}()
	}
	select {}
}
