// Package speed has only benchmarks. They measure the native engine in CPU time, and docs/evidence/figures.md has
// their results. They need linux/amd64, and compile their programs before they measure.
package speed
