# Short names for the commands in CONTRIBUTING.md.

.PHONY: check test race update lint

check: ## everything that CI checks before a merge
	.ci/run

test: ## the fast tests
	go test ./...

race: ## the race detector, for the packages that use goroutines
	.ci/weekly race

update: ## record the model's runs again after an intended change; then review git diff
	.ci/update

lint: ## what the house rules do not check
	golangci-lint run
