package scenarios

import "raftsim/internal/run/savedtext"

// DecodeText returns the bytes of a file as text with lines that end in LF. Any editor may have saved the file, in UTF-8, or in
// UTF-16 with a byte-order mark. Otherwise it returns a *FileError that names the first wrong byte.
func DecodeText(name string, data []byte) (string, error) {
	text := savedtext.WithLF(data)
	if line, problem := foreignByte(text); line > 0 {
		return "", &FileError{File: name, Line: line, Problem: problem}
	}
	return text, nil
}
