# shellcheck shell=bash
# Functions that the scripts of this directory share.

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

step() { printf '\n=== %s (%s s so far)\n' "$*" "$SECONDS"; }
note() { printf '    %s\n' "$*"; }
die() { printf '%s: %s\n' "${0##*/}" "$*" >&2 && exit 1; }

# slow_packages prints the packages whose tests take the flag -gyre.long.
slow_packages() {
	grep -rl --include='*_test.go' '"gyre/internal/testkit/longtest"' . | xargs -n1 dirname | sort -u
}

# download_test_modules downloads the dependencies of the programs that slow tests build in the sandbox, which has no
# network.
download_test_modules() {
	local module
	for module in $(git ls-files 'internal/*/testdata/*/go.sum'); do
		go -C "$(dirname "$module")" mod download
	done
}

# digests runs the default scenario with the given environment, and compares the result with that of the first call.
digests() { # the run's JSON has nothing in it that depends on the machine, so all of it must be equal
	env "$@" "$scratch/gyre" run --json >"$scratch/now.json" || [ $? -eq 1 ]
	if [ ! -s "$scratch/first.json" ]; then
		cp "$scratch/now.json" "$scratch/first.json"
	fi
	cmp "$scratch/first.json" "$scratch/now.json"
	note "$* $(grep -o '"digest":"[^"]*"' "$scratch/now.json" | tr '\n' ' ')"
}

# concurrent_packages prints the packages that start goroutines. TestTidy keeps them out of sim, model, checker and
# scenarios. What those share between worlds is tested through campaigns and replays, which run several at a time.
# Those that use package parallel count too, and so does the ledger, which its workers share.
concurrent_packages() {
	grep -rlE --include='*.go' --exclude-dir='_*' --exclude-dir=testdata \
		'^\s*go (func|[a-zA-Z])|\.Go\(|parallel\.Run\(|^package finding$' cmd internal |
		xargs -n1 dirname | sort -u | sed 's|^|./|'
}

# need_tool NAME PACKAGE@VERSION installs a Go program for this script, unless PATH has it.
need_tool() {
	command -v "$1" >/dev/null && return
	note "installing $2"
	GOBIN=$scratch/tools go install "$2"
	PATH=$scratch/tools:$PATH
}

# need_package NAME installs a program from the Debian package of that name, unless PATH has it.
need_package() {
	command -v "$1" >/dev/null && return
	local sudo=sudo
	[ "$(id -u)" -ne 0 ] || sudo=
	{ $sudo apt-get update -qq && $sudo apt-get install -qq "$1"; } >/dev/null || die "install $1"
}

# copy_repository DIR makes a clone whose branch main has the working tree, with the changes that are not committed yet.
# It has no tags.
copy_repository() {
	git -c advice.detachedHead=false clone -q --no-tags . "$1"
	git -C "$1" checkout -q -B main
	git diff --binary HEAD | git -C "$1" apply --allow-empty
	git -C "$1" config user.name test
	git -C "$1" config user.email test@example.test
	git -C "$1" add --all
	git -C "$1" diff --cached --quiet || git -C "$1" commit -q -m "what is not committed yet"
}

# expect CODE PATTERN COMMAND... runs a command, which must exit with that code and print a line that matches.
expect() {
	local want=$1 pattern=$2 have=0
	shift 2
	"$@" >"$scratch/output" 2>&1 || have=$?
	if [ "$have" -ne "$want" ] || ! grep -qE -- "$pattern" "$scratch/output"; then
		cat "$scratch/output"
		die "$*: exit code $have; want $want, and a line that matches '$pattern'"
	fi
	note "$*: $(grep -m1 -E -- "$pattern" "$scratch/output")"
}
