// Package nights has only tests. They run the steps of the files that simrun init ci writes, with
// folders in the place of the engines' machines, caches, artifacts and volumes. It is a module of its
// own because it needs a parser of YAML.
package nights
