package scaffold

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestScriptsAreReadAsAShellDoes(t *testing.T) {
	longtest.BeforeMerge(t, "it makes many repositories")
	const logic, unread = "the conditions and loops of its script", "starts the service through a script"
	cases := map[string]projectCase{}
	for text, want := range map[string][]string{
		`/shop --title "a # b" --sep '|' --price '$A'`:     {`service --title "a # b" --sep | --price $A` + "\n"},
		"cat >a <<END\n/shop wrong\nEND\n/shop \"$@\"":     {"service\n", "!wrong"},
		"A=1; export A B=2\r\nC=3 /shop\r\n":               {"A=1 B=2 C=3 "},
		`: ${A:=b.yml}; /shop $A ${B:-${A}}`:               {"service b.yml b.yml\n", "!" + logic},
		"[ -f a ] && export A=1\n/shop":                    {logic, "!A=1"},
		"until nc db; do sleep 1; done && /shop a":         {logic, "service a\n"},
		"f() { /shop a; }\n/shop b &\n/shop c":             {logic, "service c\n", "!before svc"},
		`/shop --id=n$(hostname) --in <(ls) --at ~root -v`: {`service --id="" --in "" --at "" -v`, "not known: at, id, in"},
		`exec sh -c "/shop a && /shop b"`:                  {"service b\nbefore svc runs bin/gyre/service a\n"},
		"/shop a && echo done":                             {"service a\n", "!" + logic},
		"/shop a || /shop b":                               {"service a\n", logic},
		"/shop a | tee log":                                {unread},
		"/shop 'a":                                         {unread},

		"A=x\n" + strings.Repeat("A=$A$A\n", 60) + "/shop --a=$A": {"not known: a"},
	} {
		cases[text] = projectCase{map[string]string{"Dockerfile": "FROM x\nCOPY . /\nCMD /go.sh", "go.sh": text}, want}
	}
	cases["a script with the flag -c"] = projectCase{map[string]string{
		"Dockerfile": "FROM x\nCOPY . /\n" + `CMD ["/go.sh", "-c", "a"]`, "go.sh": `/shop "$@"`,
	}, []string{"service -c a\n"}}
	checkProposals(t, cases)
}

func TestBuildsAreFoundInAnyCommandOfARun(t *testing.T) {
	for _, run := range []string{
		`go build -ldflags "-X v=$(git describe || echo "no tag")" -o /a ./b`,
		`if true; then go build -o /a ./b; fi`,
		`P=./b&&go build -o /a $P >log 2>&1 || exit 1`,
		`["go", "build", "-o", "/a", "./b"]`,
		"bash -e <<END\ngo build \\\n -o /a ./b # c\nEND",
		"cat <<END >notes && go build -o /a ./b\ngo build ./c\nEND",
	} {
		c, err := readDockerfile(t.TempDir(), imageBuild{inline: "FROM x\nRUN " + run})
		check.Must(t, err)
		check.Equal(t, run, fmt.Sprint(c.builds), "[{b a }]")
	}
}

func TestScriptsRevealNoPartOfAPrivateValue(t *testing.T) {
	cases := map[string]projectCase{}
	for _, text := range []string{
		"/shop --a=${OWNER%-x}", "export B=${OWNER:1}; /shop", "B=${C:-${OWNER/x/y}} /shop", "/shop ${OWNER^}",
		"export OWNER; /shop", "/shop --a=to:$OWNER", "C=$OWNER; B=$C /shop", ": ${C:=${OWNER#a}}; /shop $C",
	} {
		cases[text] = projectCase{map[string]string{
			"Dockerfile": "FROM x\nCOPY . /\nCMD /go.sh", "go.sh": text, ".env": "OWNER=a-customer@b.test-x\n",
			".gitignore": ".env\n", "compose.yaml": "services: {shop: {build: ., env_file: .env}}",
		}, []string{"!customer", "OWNER"}}
	}
	checkProposals(t, cases)
}
