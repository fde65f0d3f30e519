module gyre

go 1.26.0

require (
	charm.land/bubbletea/v2 v2.3.0 // the screen and the keys of gyre debug
	github.com/agext/levenshtein v1.2.3 // the edit distance, for "did you mean"
	github.com/anishathalye/porcupine v1.3.1 // the independent judge of linearizability
	github.com/charmbracelet/x/ansi v0.12.0 // colour codes in logs and pasted text
	github.com/compose-spec/compose-go/v2 v2.16.2 // gyre init reads compose files as Docker Compose does
	github.com/gofrs/flock v0.13.2 // file locks
	github.com/google/go-cmp v0.7.0 // tests: what differs; its text never enters a golden file
	github.com/jackc/pgx/v5 v5.13.0 // pgproto3: the messages of Postgres in traces
	github.com/joshdk/go-junit v1.0.0 // tests: a reader of JUnit XML
	github.com/klauspost/compress v1.20.5 // event logs that are compressed with gzip or zstd
	github.com/mailru/easyjson v0.9.2 // a fast reader of JSON, for event logs of many gigabytes
	github.com/moby/buildkit v0.28.1 // and Dockerfiles as Docker does
	github.com/owenrumney/go-sarif/v3 v3.3.1 // tests: a reader of SARIF, with the official schema
	github.com/prometheus/client_golang v1.24.1 // metrics of gyre check --follow
	github.com/sirupsen/logrus v1.10.1 // only to silence the warnings of compose-go
	github.com/spf13/cobra v1.10.2 // commands, help, completion
	github.com/spf13/pflag v1.0.9 // cobra's flags, for their errors
	github.com/theory/jsonpath v0.12.3 // RFC 9535 in files of requests; requests/build.go has the same version
	go.etcd.io/raft/v3 v3.7.0 // the controllers' log; pinned, for its determinism rests on what it does
	go.opentelemetry.io/proto/otlp v1.9.0 // tests: a reader of exported traces
	go.yaml.in/yaml/v3 v3.0.5 // the manifests of Kubernetes scenarios, with their line numbers
	golang.org/x/mod v0.38.0 // gyre init reads go.mod and go.work as the go command does
	golang.org/x/net v0.57.0 // the frames of HTTP/2 in traces
	golang.org/x/sys v0.50.0 // the system calls that package syscall lacks
	golang.org/x/term v0.47.0 // is it a terminal, and how wide
	golang.org/x/text v0.41.0 // files in UTF-16, as PowerShell writes them
	golang.org/x/tools v0.48.0 // tests: txtar archives
	google.golang.org/protobuf v1.36.11 // raft's messages, and those of gRPC in traces
	mvdan.cc/sh/v3 v3.14.1 // gyre init reads the shell scripts of containers
	olympos.io/encoding/edn v0.0.0-20201019073823-d3554ca0b0a3 // the values in Jepsen's histories
	pgregory.net/rapid v1.3.0 // gyretest draws seeds with it; tests: properties over generated input
)

require (
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/bits-and-blooms/bitset v1.24.6 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/charmbracelet/colorprofile v0.4.3 // indirect
	github.com/charmbracelet/ultraviolet v0.0.0-20261204153200-39a299002c94 // indirect
	github.com/charmbracelet/x/term v0.2.2 // indirect
	github.com/charmbracelet/x/termios v0.1.1 // indirect
	github.com/charmbracelet/x/windows v0.2.2 // indirect
	github.com/clipperhouse/displaywidth v0.11.0 // indirect
	github.com/clipperhouse/uax29/v2 v2.7.0 // indirect
	github.com/containerd/typeurl/v2 v2.2.3 // indirect
	github.com/distribution/reference v0.6.0 // indirect
	github.com/docker/go-connections v0.4.0 // indirect
	github.com/docker/go-units v0.5.0 // indirect
	github.com/go-viper/mapstructure/v2 v2.4.0 // indirect
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/josharian/intern v1.0.0 // indirect
	github.com/lucasb-eyer/go-colorful v1.4.1 // indirect
	github.com/mattn/go-runewidth v0.0.30 // indirect
	github.com/mattn/go-shellwords v1.0.12 // indirect
	github.com/moby/docker-image-spec v1.3.1 // indirect
	github.com/muesli/cancelreader v0.2.2 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/planetscale/vtprotobuf v0.6.1-0.20240319094008-0393e58bdf10 // indirect
	github.com/prometheus/client_model v0.6.2 // indirect
	github.com/prometheus/common v0.70.1 // indirect
	github.com/prometheus/procfs v0.21.1 // indirect
	github.com/rivo/uniseg v0.4.7 // indirect
	github.com/santhosh-tekuri/jsonschema/v6 v6.0.1 // indirect
	github.com/tonistiigi/go-csvvalue v0.0.0-20240814133006-030d3b2625d0 // indirect
	github.com/xeipuuv/gojsonpointer v0.0.0-20180127040702-4e3ac2762d5f // indirect
	github.com/xeipuuv/gojsonreference v0.0.0-20180127040603-bd5ef7bd5415 // indirect
	github.com/xeipuuv/gojsonschema v1.2.0 // indirect
	github.com/xhit/go-str2duration/v2 v2.1.0 // indirect
	github.com/xo/terminfo v1.0.0 // indirect
	go.yaml.in/yaml/v4 v4.0.0-rc.4 // indirect
	golang.org/x/sync v0.22.0 // indirect
)

tool gyre/cmd/gyre
