package tgrun

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// namedBeforeInit returns the paths and globs of the repository that appear in the commands of the hooks which run before init. Terragrunt
// starts those together with its copy of the source, so their reads cannot be told from those of the copy.
func (c Config) namedBeforeInit() (paths []string) {
	for _, kind := range []string{"before_hook", "after_hook"} {
		for _, hook := range c.root.Path("terraform", kind).Fields() {
			isEarly := func(command string) bool {
				return command == "init-from-module" || command == "terragrunt-read-config" || (command == "init" && kind == "before_hook")
			}
			if slices.ContainsFunc(hook.Value.Get("commands").Strs(), isEarly) {
				paths = append(paths, c.namedBy(hook.Value)...)
			}
		}
	}
	return paths
}

// namedBy takes each word of a hook's command for a path. Without working_dir, a relative one leads into the copy, where reads are seen.
func (c Config) namedBy(hook *document.Node) (paths []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n\"'`;=|&()<>", r) }
	for _, word := range strings.FieldsFunc(strings.Join(hook.Get("execute").Strs(), " "), isSeparator) {
		name := platform.Absolute(hook.Get("working_dir").Str(), word)
		if relative := c.unit.relative(name); filepath.IsAbs(name) && !filepath.IsAbs(relative) {
			paths = append(paths, relative)
		}
	}
	return paths
}
