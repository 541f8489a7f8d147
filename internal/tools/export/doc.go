// Package export writes runs in the formats of other tools: traces for Perfetto and Chrome, logs for
// ShiViz, histories for Jepsen, and Porcupine's page.
package export
