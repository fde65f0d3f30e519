module gyre/examples/cache

go 1.27.0
