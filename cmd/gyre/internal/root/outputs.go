package root

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/internal/report/reportfile"
)

// outputFlags has the kind of file for each flag that names one to write, apart from --export. A name with a command in
// front holds only for that command.
var outputFlags = map[string]reportfile.Kind{
	"junit":         reportfile.JUnit,
	"sarif":         reportfile.SARIF,
	"summary":       reportfile.Summary,
	"html":          reportfile.Page,
	"report output": reportfile.Page,
	"history":       {Name: "a history", Pattern: `^\{"client":\d+,"host":`},
	"certificate":   {Name: "a certificate", Pattern: `^gyre certificate \d`},
	"csv":           {Name: "the table of a sweep", Pattern: `^algorithm,.*,seeds,unknown,`},
	"reproduce":     {Name: "a scenario for a log", Pattern: `^# reproduced: .*, as in the event log of a cluster\.`},
	"linear-html":   {Name: "a picture of porcupine", Pattern: `^<!doctype html>(?s:.{0,400})<title>Porcupine</title>`},
	"svg": {
		Name: "a chart of terminators", Pattern: `^<svg xmlns="[^"]*" width="\d+" height="\d+" role="img">\n<style>\ntext `,
	},

	// These commands resume from the file, and refuse it if it belongs to anything but the same work.
	"shrink output": {},
	"sweep output":  {},

	"coverprofile": {}, // It replaces any file, as that of go test does.
}

// bugReport is the kind that gyre report writes about an open bug of OpenZiti.
var bugReport = reportfile.Kind{Name: "a bug report", Pattern: "^# (?s:.*)\nWritten by\\s`gyre\\sreport\\s"}

// inputFlags are the flags that name a file to read.
var inputFlags = []string{"baseline", "known", "modfile", "names", "scenario"}

// checkOutputs refuses a command whose output files cannot be written, or would replace something else. It runs before
// every command.
func checkOutputs(cmd *cobra.Command, _ []string) error {
	value := func(name string) string { return strings.Join(valuesOf(cmd.Flags().Lookup(name)), "") }
	dir := value("directory") // that of -C
	operands, _ := command.Operands(cmd)
	var outputs []reportfile.Output
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		for _, o := range outputsOf(cmd, f, operands) {
			if f.Name == "coverprofile" {
				o.Flag, o.Path = "-coverprofile", resolve(value("outputdir"), o.Path)
			}
			o.Path = resolve(dir, o.Path)
			outputs = append(outputs, o)
		}
	})
	if cmd.Name() == "shrink" { // It may replace a saved finding by its shrunk form.
		return reportfile.Check(outputs)
	}
	inputs := slices.Clone(operands)
	for _, name := range inputFlags {
		inputs = append(inputs, valuesOf(cmd.Flags().Lookup(name))...)
	}
	for i := range inputs {
		inputs[i] = resolve(dir, inputs[i])
	}
	return reportfile.Check(outputs, inputs...)
}

// outputsOf returns the files that a flag of cmd asks for.
func outputsOf(cmd *cobra.Command, f *pflag.Flag, operands []string) (outputs []reportfile.Output) {
	if f.Name == "export" {
		return openziti.ExportedFiles(valuesOf(f))
	}
	kind, isOutput := outputKind(cmd, f)
	if cmd.Name() == "report" && f.Name == "output" && len(operands) == 1 && openziti.IsBugName(operands[0]) {
		kind, isOutput = bugReport, f.Changed // By default it is printed.
	}
	if !isOutput {
		return nil
	}
	return []reportfile.Output{{Flag: "--" + f.Name, Path: f.Value.String(), Kind: kind}}
}

// outputKind looks up a flag of cmd in outputFlags.
func outputKind(cmd *cobra.Command, f *pflag.Flag) (kind reportfile.Kind, found bool) {
	kind, found = outputFlags[cmd.Name()+" "+f.Name]
	if !found {
		kind, found = outputFlags[f.Name]
	}
	return kind, found && f.Value.Type() == "string"
}

// valuesOf returns the values of a flag, which may be nil.
func valuesOf(f *pflag.Flag) []string {
	if f == nil {
		return nil
	}
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}

// resolve returns the path of a file that is named relative to dir. Either may be empty.
func resolve(dir, path string) string {
	if dir == "" || path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}
