// Accept notes the model of the checkout as the one with which searches compare later edits. It is the last step of
// .ci/update.
package main

import (
	"log"

	"gyre/internal/ziti/campaign/checkout"
)

func main() {
	log.SetFlags(0)
	root, err := checkout.Root()
	if err == nil {
		err = checkout.Accept(root)
	}
	if err != nil {
		log.Fatal(err)
	}
}
