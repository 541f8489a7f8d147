package console

// Scripts and browsers open paths, and replace no ${NAME}. So JSON and links get a path that works and has no value of a variable.

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/variables"
)

var stringOfJSON = regexp.MustCompile(`"([^"\\]|\\.)*"`)

// withReachablePaths applies Reachable to each string of a JSON document that names a file by a value.
func (c *Console) withReachablePaths(document string) string {
	if c.showsValues || c.paths.Text(document) == document {
		return document
	}
	return stringOfJSON.ReplaceAllStringFunc(document, func(quoted string) string {
		var file string
		_ = json.Unmarshal([]byte(quoted), &file) // the encoder has written it
		if c.paths.Text(file) == file {
			return quoted
		}
		reachable, _ := json.Marshal(c.Reachable(".", file)) // a string gives no error
		return string(reachable)
	})
}

// Reachable returns a path of a file that has no value of a variable when it begins at the folder from. If the way to the file
// has one, the result is a copy below that folder. Any other text than the path of a regular file stays as it is.
func (c *Console) Reachable(from, file string) string {
	info, err := os.Stat(file)
	if c.paths.IsEmpty() || err != nil || !info.Mode().IsRegular() {
		return file
	}
	start, _ := filepath.Abs(from) // without a working directory, Rel fails
	end, _ := filepath.Abs(file)
	way, _ := filepath.Rel(start, end)
	reached, _ := os.Stat(filepath.Join(from, way)) // after a link, ".." can lead elsewhere
	if os.SameFile(reached, info) && !c.paths.HasValue(way) {
		return filepath.Join(from, way)
	}
	copied, err := c.copyInto(filepath.Join(from, variables.OwnFolder, "copies"), file)
	if err != nil {
		c.Complain(fmt.Errorf("the result names %s by a variable, because its copy cannot be written: %w", file, err))
		return file
	}
	return copied
}

// copyInto names the copy by its content, so that it stays right for an earlier result.
func (c *Console) copyInto(folder, file string) (string, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	folder = filepath.Join(folder, fmt.Sprintf("%.6x", sha256.Sum256(content)))
	if err := realfile.CheckOutsideStores(folder); err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return "", err
	}
	copied := filepath.Join(folder, c.paths.Checksums(filepath.Base(file)))
	return copied, realfile.Replace(copied, content)
}
