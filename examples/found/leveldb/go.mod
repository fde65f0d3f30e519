module gyre/examples/found/leveldb

go 1.27.0

require github.com/syndtr/goleveldb v1.0.0 // this example reproduces a bug of this version

require github.com/golang/snappy v0.0.0-20180518054509-2e65f85255db // indirect
