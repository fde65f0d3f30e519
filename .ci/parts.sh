# shellcheck shell=bash
# The command line of .ci/nightly and .ci/weekly. In those scripts, a function part_NAME is the part of that name, with
# dashes in place of underscores. Each part is a job of .github/workflows/test.yml.
#
#   SCRIPT PART...   runs those parts
#   SCRIPT           runs all of them, also after one has failed, and prints the result and CPU time of each
#   SCRIPT --list    prints their names

export GYRE_NIGHT=${GYRE_NIGHT:-$(($(date +%s) / 86400))} # chooses the seeds and samples; set it to repeat a run
note "GYRE_NIGHT=$GYRE_NIGHT" >&2
# shellcheck disable=SC2034 # for the parts
older_go=$(sed -n 's/^const OlderGo = "\(.*\)"$/\1/p' internal/testkit/longtest/longtest.go)

list_parts() { compgen -A function part_ | sed 's/^part_//; s/_/-/g'; }

run_parts() {
	local part parts=("$@") status=0 result TIMEFORMAT='%0U %0S' user system
	if [ "${1-}" = --list ]; then
		list_parts
		return
	fi
	for part in "$@"; do
		list_parts | grep -xF -- "$part" >/dev/null || die "there is no part '$part' (have: $(list_parts | xargs))"
	done
	report_time
	if [ $# -eq 1 ]; then
		"part_${1//-/_}"
		step "$1 has passed"
		return
	fi

	# Each part gets a process of its own, because bash ignores set -e in a function whose status is tested.
	[ $# -gt 0 ] || mapfile -t parts < <(list_parts)
	for part in "${parts[@]}"; do
		result=passed
		{ time ".ci/${0##*/}" "$part" 2>&3 || result=FAILED status=1; } 3>&2 2>"$scratch/time"
		read -r user system <"$scratch/time"
		printf '%-18s %s %5d CPU s\n' "$part" $result $((user + system)) >>"$scratch/results"
	done
	step "results"
	cat "$scratch/results"
	return $status
}
