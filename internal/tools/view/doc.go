// Package view makes pages that show a run in a browser. A page is one file that needs no network: it
// contains the case, and the program that made it, compiled to WebAssembly. So a reader can go back in
// time, change the case, and see what the same code does then. For a system that cannot run in a
// browser, a page contains the record of the run instead, and plays it.
//
// The folder page has the page itself, in plain JavaScript. Package guest is the part of the program
// that runs in the page.
package view
