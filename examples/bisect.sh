#!/bin/sh
# For "git bisect run": replays a schedule that gyre test has saved, and lets the state of its finding decide.
#
#   git bisect run sh ../bisect.sh TestSell ../saved
#
# Run it in the directory of the test's package, with copies of this script and of the schedule that lie outside the
# repository. It needs jq. For programs, copy the finding to an untracked file bisect.txt beside it, and get the state with:
#
#   gyre build -o bank . || exit 125
#   state=$(gyre replay --json bisect.txt | jq -r 'select(.kind == "finding") | .state' | head -1)
file=testdata/gyre/$1/bisect
mkdir -p "${file%/*}" && cp "$2" "$file" || exit 255 # This code ends the bisection.
state=$(gyre test -run "^$1\$" --seeds 1..1 --json . |
	jq -r --arg file "$file" '.Finding | select(.files | index($file)?) | .state')
rm "$file"
case $state in
"still failing" | known) exit 1 ;;
fixed) exit 0 ;;
*) exit 125 ;;
esac
