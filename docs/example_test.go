package docs_test

import (
	"fmt"
	"strings"

	"gyre/docs"
)

func Example() {
	for _, name := range docs.ScenariosIn("docs/bug-report") {
		text, _ := docs.Scenario(name)
		title, _, _ := strings.Cut(text, ":")
		fmt.Println(name, title)
	}
	// Output:
	// docs/bug-report/after-lunch.txt # after-lunch
	// docs/bug-report/edited.txt # edited
}
