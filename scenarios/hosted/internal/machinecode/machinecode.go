// Package machinecode says where the machine code of compiled programs is kept.
package machinecode

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"

	"raftsim/internal/engine/cache"
)

// Folder returns the folder for the machine code of a program, or nothing if it cannot be kept.
func Folder(code []byte) string {
	kept, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	hash := sha256.Sum256(code)
	folder, err := cache.Use(filepath.Join(kept, "raftsim", "machine-code"), "", hex.EncodeToString(hash[:8]))
	if err != nil {
		return ""
	}
	return folder
}
