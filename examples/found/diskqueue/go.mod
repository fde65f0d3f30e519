module gyre/examples/found/diskqueue

go 1.27.0

require github.com/nsqio/go-diskqueue v1.0.0 // this example reproduces a bug of this version
