module gyre/examples/found/resty

go 1.27.0

require github.com/go-resty/resty/v2 v2.10.0 // this example reproduces a bug of this version

require golang.org/x/net v0.17.0 // indirect
