package vitebundle

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Analyze checks the spec and looks for npm's lock file.
func (*Driver) Analyze(s driver.Subject) driver.Analysis {
	spec := document.As[spec](s.Spec)
	analysis := driver.Analysis{Invalid: spec.check(), Files: func() driver.FileUsage { return driver.FileUsage{Needs: needs} }}
	dir := path.Clean(spec.Source.Path)
	if s.Tree == nil || !fs.ValidPath(dir) {
		return analysis
	}
	if info, err := fs.Stat(s.Tree, path.Join(dir, "package-lock.json")); err != nil || info.IsDir() {
		analysis.Broken = noLockFile(dir)
	}
	return analysis
}

// needs assumes that ignored files, apart from .env files, are results of a build that the driver repeats.
func needs(file driver.LocalFile) driver.Need {
	if file.Converted || strings.HasPrefix(path.Base(file.Path), ".env") || !file.Ignored() {
		return driver.Optional
	}
	return driver.Unneeded
}

func noLockFile(dir string) *driver.Error {
	return &driver.Error{Op: "spec/source/path", Pointer: "/source/path",
		Detail: fmt.Sprintf("%q has no package-lock.json, which npm ci needs", dir), Fix: "run npm install there and commit the file"}
}
