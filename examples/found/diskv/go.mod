module gyre/examples/found/diskv

go 1.27.0

require github.com/peterbourgon/diskv/v3 v3.0.1 // this example reproduces a bug of this version

require github.com/google/btree v1.0.0 // indirect
