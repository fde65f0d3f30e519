module gyre/examples/found/kfake

go 1.27.0

require (
	github.com/twmb/franz-go v1.22.3 // twice.txt was found with this client, and another may shift its run
	github.com/twmb/franz-go/pkg/kfake v0.0.0-20260918054303-01f206a7e32c // this example reproduces a bug of this version
)

require (
	github.com/klauspost/compress v1.20.3 // indirect
	github.com/pierrec/lz4/v4 v4.1.33 // indirect
	github.com/twmb/franz-go/pkg/kmsg v1.15.1 // indirect
)
