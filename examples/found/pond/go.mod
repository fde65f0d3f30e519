module gyre/examples/found/pond

go 1.26.0

require github.com/alitto/pond/v2 v2.7.1
