module twogroups

go 1.27
