module mine

go 1.26
