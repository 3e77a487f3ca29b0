package tgrun

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A Download is a root module that Terragrunt fetches from a remote terraform.source, and to which it then adds files.
type Download struct {
	// Source is terraform.source. It may hold a token.
	Source string
	// Constraint is terraform.version, or "".
	Constraint string
	// HasEarlyHook is set if a hook runs before init has ended. The files of the module cannot then be told from those of the hook, which
	// may hold secrets.
	HasEarlyHook bool

	unitDir   string
	generated []string
}

// Download returns nil if the root module is in the repository.
func (c Config) Download() *Download {
	source := c.root.Path("terraform", "source").Str()
	dir, _, _ := strings.Cut(source, "//")
	if _, err := os.Stat(platform.Absolute(c.unit.dir, dir)); err == nil {
		return nil
	}
	d := &Download{Source: source, Constraint: c.root.Path("terraform", "version").Str(), unitDir: c.unit.dir,
		HasEarlyHook: c.hasHook("before_hook", "init") || c.hasHook("after_hook", "init-from-module"),
		generated:    []string{path.Clean(c.root.Path("remote_state", "generate", "path").Str())}}
	for _, block := range c.root.Get("generate").Fields() {
		d.generated = append(d.generated, path.Clean(block.Value.Get("path").Str()))
	}
	return d
}

// Adds reports whether Terragrunt has generated a file of the root module, or copied it from the unit's directory.
func (d *Download) Adds(name string) bool {
	_, err := os.Lstat(filepath.Join(d.unitDir, name))
	return err == nil || slices.Contains(d.generated, name)
}
