package platform

import "path/filepath"

// RealPath cleans a path and resolves the symbolic links in its existing part.
func RealPath(name string) string {
	name = filepath.Clean(name)
	below := ""
	for dir := name; filepath.IsAbs(dir); dir = filepath.Dir(dir) {
		if real, err := filepath.EvalSymlinks(dir); err == nil {
			return filepath.Join(real, below)
		}
		below = filepath.Join(filepath.Base(dir), below)
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return name
}

// Absolute resolves a path against a directory, unless it is absolute already.
func Absolute(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// AbsoluteIfSet is Absolute for an optional path. An empty path stays empty.
func AbsoluteIfSet(dir, name string) string {
	if name == "" {
		return ""
	}
	return Absolute(dir, name)
}
