module replies

go 1.26
