// Package export writes runs in the formats of other tools: traces for Perfetto and Chrome, logs for
// ShiViz, histories for Jepsen, and Porcupine's page.
package export

// blockSize is the number of bytes that an export writes at once.
const blockSize = 64 << 10
