module gyre/examples/found/radix

go 1.27.0

require (
	github.com/alicebob/miniredis/v2 v2.41.0
	github.com/mediocregopher/radix/v4 v4.0.0-beta.1 // this example reproduces a bug of this version
)

require (
	github.com/tilinna/clock v1.0.2 // indirect
	github.com/yuin/gopher-lua v1.1.1 // indirect
)
