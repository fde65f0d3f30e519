module gyre/examples/found/pond

go 1.27.0

require github.com/alitto/pond/v2 v2.7.1 // this example reproduces a bug of this version
