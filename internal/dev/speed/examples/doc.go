// Package examples has only benchmarks. They measure the examples of real servers in CPU time, and docs/evidence/figures.md has
// their results. They need Linux, and compile their programs before they measure.
package examples
