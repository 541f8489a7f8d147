package build

import (
	"os"
	"path/filepath"
)

// WriteModule puts the files of a module into the cache, and returns its folder. files has their texts by their paths.
func WriteModule(files map[string]string) (string, error) {
	dir, err := folder("module", files)
	if err != nil {
		return "", err
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return "", err
		}
		if err := writeOnce(path, []byte(text)); err != nil {
			return "", err
		}
	}
	return dir, nil
}
