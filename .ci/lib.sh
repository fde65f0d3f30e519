# shellcheck shell=bash
# Functions that the scripts of this directory share.

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

step() { printf '\n=== %s (%s s so far)\n' "$*" "$SECONDS"; }
note() { printf '    %s\n' "$*"; }
die() { printf '%s: %s\n' "${0##*/}" "$*" >&2 && exit 1; }

# run_tests STAGE PACKAGE... runs the tests up to a stage; see internal/testkit/longtest. It fails if
# one of them is skipped, so call prepare_tests first.
run_tests() {
	local -x GYRE_TESTS=$1
	# Without -count, go test examines every file that a test has opened, to cache the result. That takes minutes here.
	go test -count 1 -json -timeout 300m "${@:2}" | go run ./internal/testkit/noskip
}

# run_stage STAGE PACKAGES [FLAG...] is like run_tests, but leaves out the tests that would only repeat what they have
# done in the stage before. PACKAGES is the list of their import paths.
run_stage() {
	local -x GYRE_TESTS=$1
	local selection
	go run ./internal/testkit/noskip -select <<<"$2" >"$scratch/selection"
	mapfile -t selection <"$scratch/selection"
	go test -count 1 -vet=off -json -timeout 300m "${selection[@]}" "${@:3}" | go run ./internal/testkit/noskip -selected
}

# prepare_tests installs and builds what the tests before a merge need, beyond Go and git.
prepare_tests() {
	need_package cc gcc libc6-dev
	compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || need_package postgres postgresql
	need_package redis-server
	need_package chromium
	need_package cmark-gfm
	need_package jq
	need_package curl
	need_package unzip
	need_tool github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
	download_test_modules
	build_control_plane
}

# build_gyre builds the command as $scratch/gyre, once.
build_gyre() { [ -x "$scratch/gyre" ] || go build -o "$scratch/gyre" ./cmd/gyre; }

# build_widgets builds the example operator as $scratch/manager.
build_widgets() {
	build_gyre
	"$scratch/gyre" build -C examples/widgets -ldflags=-w -o "$scratch/manager" ./cmd
}

# build_control_plane runs the example operator once, which builds the control plane of Kubernetes unless the cache has
# it. That takes 10 to 15 CPU minutes.
build_control_plane() {
	local dir
	build_widgets
	dir=$(mktemp -d -p "$scratch")
	cp -R examples/widgets/config examples/widgets/operator.txt "$scratch/manager" "$dir"
	(cd "$dir" && "$scratch/gyre" run operator.txt)
}

# tested_modules DIR prints the modules below DIR that have tests. go test ./... leaves them out.
tested_modules() {
	local module
	for module in $(git ls-files ":(glob)$1/*/go.mod"); do
		[ -z "$(git ls-files "${module%go.mod}*_test.go")" ] || dirname "$module"
	done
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
	env "$@" "$scratch/gyre" run --json >"$scratch/now.json"
	grep -q '"digest":"' "$scratch/now.json"
	if [ ! -s "$scratch/first.json" ]; then
		cp "$scratch/now.json" "$scratch/first.json"
	fi
	cmp "$scratch/first.json" "$scratch/now.json"
	note "$* $(grep -o '"digest":"[^"]*"' "$scratch/now.json" | tr '\n' ' ')"
}

# write_runs DIR FILE [FLAG...] writes a line for each of many runs of the model in the checkout DIR. The flags are for go
# test.
write_runs() {
	go -C "$1" test -trimpath -vet=off -count 1 -timeout 60m ./scenarios -run '^TestOneSeedGivesOneRun$' "${@:3}" -gyre.runs "$2"
	[ -s "$2" ] || die "no runs were written in $1"
}

# report_time makes the script print its elapsed time and the CPU time of all that it has started, when it exits.
report_time() { trap 'print_time; rm -rf "$scratch"' EXIT; }

print_time() {
	times >"$scratch/times" # In a pipeline, it would give the times of a new shell.
	awk -F'[ms ]' -v name=".ci/${0##*/}" -v elapsed="$SECONDS" '{ cpu += $1 + $2 / 60 + $4 + $5 / 60 }
		END { printf "\n=== %s took %.1f minutes, and %.1f CPU minutes\n", name, elapsed / 60, cpu }' "$scratch/times"
}

# concurrent_packages prints the packages that start goroutines. TestTidy keeps them out of sim, model, checker and
# scenarios. What those share between worlds is tested through campaigns and replays, which run several at a time.
# Those that use package parallel count too, and so does the ledger, which its workers share.
concurrent_packages() {
	grep -rlE --include='*.go' --exclude-dir='_*' --exclude-dir=testdata \
		'^\s*go (func|[a-zA-Z])|\.Go\(|parallel\.Run\(|^package finding$' cmd internal |
		xargs -n1 dirname | sort -u | sed 's|^|./|' |
		grep -xFf <(go list ./cmd/... ./internal/... | sed "s|^$(go list -m)|.|") # which leaves out nested modules
}

# need_tool PACKAGE@VERSION puts that version of a Go program into PATH. It stays in Gyre's cache for the next run.
need_tool() {
	local bin=${GYRE_GOBIN:-${XDG_CACHE_HOME:-$HOME/.cache}/gyre-tools}/${1//\//_}
	if [ ! -d "$bin" ]; then
		note "installing $1"
		GOBIN=$bin.partial go install "$1"
		mv "$bin.partial" "$bin"
	fi
	PATH=$bin:$PATH
}

# need_package PROGRAM [PACKAGE...] installs Debian packages, by default the one of that name, unless PATH has the program.
need_package() {
	command -v "$1" >/dev/null && return
	local sudo=sudo program=$1
	[ "$(id -u)" -ne 0 ] || sudo=
	[ $# -eq 1 ] || shift
	note "installing $*"
	{ $sudo apt-get update -qq && $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends "$@"; } \
		>/dev/null || die "cannot install $program"
}

# keep_busy N starts so many processes that use all the CPU time that they get, until the script ends.
keep_busy() {
	local _
	for _ in $(seq "$1"); do
		sh -c "while kill -0 $$ 2>/dev/null; do i=0; while [ \$i -lt 100000 ]; do i=\$((i + 1)); done; done" &
	done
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
