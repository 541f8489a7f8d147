//go:build !second

package main

const build = "first"
