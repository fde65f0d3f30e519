package scaffold

import (
	"fmt"
	"os"
	"testing"
	"testing/fstest"

	"gyre/internal/testkit/check"
)

func TestFilesOfTheImageAreFollowedThroughEarlierStages(t *testing.T) {
	const builder = "FROM golang AS Build\nWORKDIR /src\n"
	for dockerfile, want := range map[string]string{
		builder + "COPY t/ u/\nFROM scratch\nCOPY --from=build /src/u/ /t/":                 "[{t /t}]",
		builder + "COPY . .\nFROM scratch\nWORKDIR /app\nCOPY --chown=1 --from=0 src/t/a .": "[{t/a /app/a}]",
		"FROM a\nCOPY . /\nFROM b AS c\nCOPY --from=0 /t /u\nFROM d\nCOPY --from=c /u /v":   "[{t /v}]",

		builder + "COPY . .\nFROM scratch\nCOPY --from=build /src/manager /src /": "[]", // a program, and the whole project
		builder + "COPY t /src/t\nFROM scratch\nCOPY --from=build /src/ta /":      "[]",
		builder + "COPY . .\nFROM scratch\nCOPY --from=alpine t /t":               "[]",
	} {
		project := fstest.MapFS{"Dockerfile": {Data: []byte(dockerfile)}, "t/a": {}, "manager": {Mode: 0o755}}
		dir := t.TempDir()
		check.Must(t, os.CopyFS(dir, project))
		image, err := readDockerfile(dir, usualBuild)
		check.Must(t, err)
		if got := fmt.Sprint(imageFiles(project, image)); got != want {
			t.Errorf("%q: got %s, want %s", dockerfile, got, want)
		}
	}
}
