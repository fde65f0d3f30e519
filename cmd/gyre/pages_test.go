package main

import (
	"fmt"
	"regexp"
	"strings"
)

// pageSection matches a fenced block with the comments directly above it, a row of a table, or a paragraph. Its groups
// are the language and the content of a block.
var pageSection = regexp.MustCompile("(?m)(?:^ *<!--.*-->\n)*^ *```(\\w*)\n((?s).*?)^ *```$|^\\|.*|(?:^ *[^\\s|].*\n?)+")

// A fencedBlock is a block of code in a Markdown page.
type fencedBlock struct {
	prose   string // the text between the previous block and this one's comments
	opening string // those comments, and the opening fence
	content string
}

// rewriteBlocks returns a page in which each fenced block has the content that rewrite returns for it. It stops at the
// first error.
func rewriteBlocks(page string, rewrite func(fencedBlock) (string, error)) (string, error) {
	var updated strings.Builder
	done := 0
	for _, at := range pageSection.FindAllStringSubmatchIndex(page, -1) {
		begin, end := at[4], at[5]
		if begin < 0 {
			if strings.Contains(page[at[0]:at[1]], "-->\n```") {
				return "", fmt.Errorf("line %d: want an empty line between this paragraph and the block below it",
					1+strings.Count(page[:at[0]], "\n"))
			}
			continue
		}
		content, err := rewrite(fencedBlock{page[done:at[0]], page[at[0]:begin], page[begin:end]})
		if err != nil {
			return "", fmt.Errorf("line %d: %w", strings.Count(page[:begin], "\n"), err)
		}
		updated.WriteString(page[done:begin] + content)
		done = end
	}
	return updated.String() + page[done:], nil
}
