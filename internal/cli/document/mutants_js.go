package document

// MutantsReport replaces mutants.go, which would add the parser of Go to each page.
type MutantsReport struct{}
