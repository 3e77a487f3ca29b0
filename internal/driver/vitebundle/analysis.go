package vitebundle

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var _ driver.Analyzer = (*Driver)(nil)

// Analyze tells that npm will fail for want of its lock file.
func (*Driver) Analyze(s driver.Subject) driver.Analysis {
	dir := path.Clean(s.Spec.Path("source", "path").Str())
	if s.Tree == nil || !fs.ValidPath(dir) {
		return driver.Analysis{}
	}
	if info, err := fs.Stat(s.Tree, path.Join(dir, "package-lock.json")); err != nil || info.IsDir() {
		return driver.Analysis{Broken: noLockFile(dir)}
	}
	return driver.Analysis{}
}

func noLockFile(dir string) *driver.Error {
	return &driver.Error{Op: "spec/source/path", Pointer: "/source/path",
		Detail: fmt.Sprintf("%q has no package-lock.json, which npm ci needs", dir), Fix: "run npm install there and commit the file"}
}
