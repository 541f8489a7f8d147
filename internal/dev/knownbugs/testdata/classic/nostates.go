//go:build !states

package main

// Without the build tag states, the server reports nothing.

func (*server) watch() {}

func reportStored() {}

type storing struct{}

func reportStoring() storing { return storing{} }

func (storing) end() {}
