# shellcheck shell=bash
# The parts that .ci/nightly and .ci/weekly both have: the tests that do more in the script's stage than in the one
# before it. Set the variable stage first.
#
# shellcheck disable=SC2317,SC2154 # The parts are called by name, and the scripts set stage and older_go.

command_packages=(./cmd/... ./deploy)
gotest_packages=(./internal/gosim/gotest/...)
gate_packages=(./internal/testkit/gatetest)

part_tests_command() {
	need_tool github.com/go-delve/delve/cmd/dlv@v1.28.0
	need_tool gotest.tools/gotestsum@v1.13.0
	need_tool github.com/mfridman/tparse@v0.20.1
	staged_tests "$(go list "${command_packages[@]}")"
}
part_tests_gotest() { staged_tests "$(go list "${gotest_packages[@]}")"; }
part_tests_gate() { staged_tests "$(go list "${gate_packages[@]}")" -gyre.gateseed "$GYRE_NIGHT"; }

# The packages that the other parts leave.
part_tests_other() {
	go list "${command_packages[@]}" "${gotest_packages[@]}" "${gate_packages[@]}" >"$scratch/taken"
	staged_tests "$(go list ./... | grep -vxFf "$scratch/taken")"
}

staged_tests() {
	prepare_tests
	GOTOOLCHAIN=$older_go go version # downloads it, since the sandbox has no network
	run_stage "$stage" "$@"
}
