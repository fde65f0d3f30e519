module gyre

go 1.27.0

require (
	charm.land/bubbletea/v2 v2.4.2 // the screen of gyre debug; v2.5.0 needs an ultraviolet that cannot be downloaded
	github.com/agext/levenshtein v1.2.3 // the edit distance, for "did you mean"
	github.com/anishathalye/porcupine v1.3.1 // the independent judge of linearizability
	github.com/charmbracelet/x/ansi v0.12.4 // colour codes in logs and pasted text
	github.com/compose-spec/compose-go/v2 v2.18.0 // gyre init reads compose files as Docker Compose does
	github.com/gofrs/flock v0.13.2 // file locks
	github.com/google/go-cmp v0.7.0 // tests: what differs; its text never enters a golden file
	github.com/jackc/pgx/v5 v5.14.1 // pgproto3: the messages of Postgres in traces
	github.com/joshdk/go-junit v1.0.0 // tests: a reader of JUnit XML
	github.com/klauspost/compress v1.21.1 // event logs that are compressed with gzip or zstd
	github.com/mailru/easyjson v0.9.2 // a fast reader of JSON, for event logs of many gigabytes
	github.com/moby/buildkit v0.35.2 // and Dockerfiles as Docker does
	github.com/owenrumney/go-sarif/v3 v3.3.2 // tests: a reader of SARIF, with the official schema
	github.com/prometheus/client_golang v1.25.0 // metrics of gyre check --follow
	github.com/sirupsen/logrus v1.10.3 // only to silence the warnings of compose-go
	github.com/spf13/cobra v1.10.2 // commands, help, completion
	github.com/spf13/pflag v1.1.0 // cobra's flags, for their errors
	github.com/theory/jsonpath v0.20.0 // RFC 9535 in files of requests; requests/build.go has the same version
	go.etcd.io/raft/v3 v3.7.0 // the controllers' log; pinned, for its determinism rests on what it does
	go.opentelemetry.io/proto/otlp v1.12.0 // tests: a reader of exported traces
	go.yaml.in/yaml/v3 v3.0.6 // the manifests of Kubernetes scenarios, with their line numbers
	golang.org/x/mod v0.44.0 // gyre init reads go.mod and go.work as the go command does
	golang.org/x/net v0.65.0 // the frames of HTTP/2 in traces
	golang.org/x/sys v0.51.0 // the system calls that package syscall lacks
	golang.org/x/term v0.49.0 // is it a terminal, and how wide
	golang.org/x/text v0.45.0 // files in UTF-16, as PowerShell writes them
	golang.org/x/tools v0.54.0 // tests: txtar archives
	google.golang.org/protobuf v1.36.12 // raft's messages, and those of gRPC in traces
	mvdan.cc/sh/v3 v3.15.0 // gyre init reads the shell scripts of containers
	olympos.io/encoding/edn v0.0.0-20201019073823-d3554ca0b0a3 // the values in Jepsen's histories
	pgregory.net/rapid v1.3.0 // gyretest draws seeds with it; tests: properties over generated input
)

require (
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/bits-and-blooms/bitset v1.30.3 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/charmbracelet/colorprofile v0.4.3 // indirect
	github.com/charmbracelet/ultraviolet v0.0.0-20261229025949-248a43a2084f // indirect
	github.com/charmbracelet/x/term v0.2.3 // indirect
	github.com/charmbracelet/x/termios v0.1.1 // indirect
	github.com/charmbracelet/x/windows v0.2.2 // indirect
	github.com/clipperhouse/displaywidth v0.12.0 // indirect
	github.com/clipperhouse/uax29/v2 v2.7.1 // indirect
	github.com/clipperhouse/uax29/v3 v3.0.0 // indirect
	github.com/containerd/typeurl/v2 v2.3.0 // indirect
	github.com/distribution/reference v0.7.0 // indirect
	github.com/docker/go-connections v0.8.2 // indirect
	github.com/docker/go-units v0.5.0 // indirect
	github.com/go-viper/mapstructure/v2 v2.6.0 // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/josharian/intern v1.0.0 // indirect
	github.com/lucasb-eyer/go-colorful v1.5.0 // indirect
	github.com/mattn/go-runewidth v0.0.35 // indirect
	github.com/mattn/go-shellwords v1.0.19 // indirect
	github.com/moby/docker-image-spec v1.3.1 // indirect
	github.com/muesli/cancelreader v0.2.2 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
	github.com/pandatix/go-abnf v0.6.0 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/planetscale/vtprotobuf v0.6.2 // indirect
	github.com/prometheus/client_model v0.6.3 // indirect
	github.com/prometheus/common v0.75.0 // indirect
	github.com/prometheus/procfs v0.23.0 // indirect
	github.com/rivo/uniseg v0.4.7 // indirect
	github.com/santhosh-tekuri/jsonschema/v6 v6.0.3 // indirect
	github.com/tonistiigi/go-csvvalue v0.0.0-20240814133006-030d3b2625d0 // indirect
	github.com/xeipuuv/gojsonpointer v0.0.0-20190905194746-02993c407bfb // indirect
	github.com/xeipuuv/gojsonreference v0.0.0-20180127040603-bd5ef7bd5415 // indirect
	github.com/xeipuuv/gojsonschema v1.2.0 // indirect
	github.com/xhit/go-str2duration/v2 v2.2.0 // indirect
	github.com/xo/terminfo v1.7.1 // indirect
	go.yaml.in/yaml/v4 v4.0.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
)

tool gyre/cmd/gyre
