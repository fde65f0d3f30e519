# Short names for the commands in CONTRIBUTING.md.

.PHONY: check test race update lint

check: ## everything that CI checks before a merge
	.ci/run

test: ## the fast tests
	go test ./...

race: ## the race detector, for the packages that use goroutines
	.ci/weekly race

update: ## accept an intended change of the model; then review git diff
	.ci/update

lint: ## what the house rules do not check
	golangci-lint run
