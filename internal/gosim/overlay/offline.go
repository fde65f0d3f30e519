package overlay

import "regexp"

// refusalLine matches what gyreReportOffline prints. It may begin in the middle of a line of the test's own output.
var refusalLine = regexp.MustCompile("\x00gyre: offline\t(.*)\n")

// CutRefusal separates the output of an offline process from the line that names the first thing that it was refused,
// such as a real socket or a child process. refused is empty if there was none.
func CutRefusal(output string) (rest, refused string) {
	m := refusalLine.FindStringSubmatchIndex(output)
	if m == nil {
		return output, ""
	}
	return output[:m[0]] + output[m[1]:], output[m[2]:m[3]]
}
