package subject

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/report/testreport"
)

// GivenGoFlags returns those of the named flags that the user has given, as the go command takes them.
func GivenGoFlags(cmd *cobra.Command, names string) (words []string) {
	for name := range strings.FieldsSeq(names) {
		if cmd.Flags().Changed(name) {
			words = append(words, "-"+name+"="+cmd.Flags().Lookup(name).Value.String())
		}
	}
	return words
}

// These are the flags of go test that the verbs have: those for the go command, and with them those for the binary.
var (
	BuildFlagNames  = strings.Join(testreport.DebugBuildFlags, " ")
	GoTestFlagNames = BuildFlagNames + " race short skip"
)
