# Targets of a line or two; what CI does is in .ci/run.

.PHONY: check test race update lint

check: ## everything CI does
	.ci/run

test: ## a sample of everything
	go test ./...

race: ## the parts that use goroutines
	go test -race ./cmd/gyre/... ./internal/ziti/campaign/fuzz ./internal/ziti/campaign/corpus

update: ## rewrite golden files and expectations, then look at git diff
	go test ./scenarios ./internal/ziti/report/clustertrace ./cmd/gyre -update

lint: ## what the house rules do not see
	golangci-lint run
