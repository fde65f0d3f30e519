// Bleve indexes a text every second. docs/found.md explains what happens after a loss of power.
package main

import (
	"log"
	"time"

	"github.com/blevesearch/bleve/v2"
)

func main() {
	index, err := bleve.Open("index")
	if err == bleve.ErrorIndexPathDoesNotExist {
		index, err = bleve.New("index", bleve.NewIndexMapping())
	}
	if err != nil {
		log.Fatal(err)
	}
	for {
		if err := index.Index(time.Now().String(), "text"); err != nil {
			log.Fatal(err)
		}
		time.Sleep(time.Second)
	}
}
