package tgrun

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Download is a root module that Terragrunt fetches from a remote terraform.source, and to which it then adds files.
type Download struct {
	// Source is terraform.source. It may hold a token.
	Source string
	// Constraint is terraform.version, or "".
	Constraint string

	unitDir   string
	generated []string
}

// Download returns nil if the root module is in the repository. It also does if a hook runs before init has ended, because the files
// of the module cannot then be told from those of the hook, which may hold secrets.
func (c Config) Download() *Download {
	source := c.root.Path("terraform", "source").Str()
	dir, _, _ := strings.Cut(source, "//")
	_, err := os.Stat(platform.Absolute(c.unit.dir, dir))
	isLocal := err == nil
	if isLocal || c.hasHook("before_hook", "init") || c.hasHook("after_hook", "init-from-module") {
		return nil
	}
	d := &Download{Source: source, Constraint: c.root.Path("terraform", "version").Str(), unitDir: c.unit.dir,
		generated: []string{path.Clean(c.root.Path("remote_state", "generate", "path").Str())}}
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

// Top returns the directory of the whole download, given that of the root module in it.
func (d *Download) Top(dir string) string {
	below := filepath.Join(string(filepath.Separator), config.ParseSourceAddress(d.Source).Subdirectory)
	return strings.TrimSuffix(dir, below)
}

// Replace exchanges the downloaded files for those of another download in from. dir is the root module. It keeps the files that Terragrunt
// has added, and the tool's data directory.
func (d *Download) Replace(dir, dataDir, from string) error {
	top := d.Top(dir)
	isKept := func(file string) bool {
		name, err := filepath.Rel(dir, file)
		isAdded := err == nil && filepath.IsLocal(name) && d.Adds(filepath.ToSlash(name))
		return isAdded || strings.HasPrefix(filepath.Base(file), ".terragrunt-")
	}
	// eachFile visits the files of a download that are exchanged, with their places below top.
	eachFile := func(tree string, visit func(file, place string) error) error {
		return fs.WalkDir(os.DirFS(tree), ".", func(name string, entry fs.DirEntry, err error) error {
			place := filepath.Join(top, name)
			switch {
			case err != nil:
				return err
			case entry.IsDir() && place == dataDir:
				return fs.SkipDir
			case entry.IsDir(), isKept(place):
				return nil
			}
			return visit(filepath.Join(tree, name), place)
		})
	}
	if err := eachFile(top, func(file, _ string) error { return os.Remove(file) }); err != nil {
		return err
	}
	return eachFile(from, func(file, place string) error {
		return errors.Join(os.MkdirAll(filepath.Dir(place), 0o700), os.Rename(file, place))
	})
}
