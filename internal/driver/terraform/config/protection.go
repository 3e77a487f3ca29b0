package config

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

var (
	protectionText  = regexp.MustCompile(`(?m)prevent_destroy|\bdestroy"?\s*[=:]\s*"?false|^\s*removed\s*(\{|/\*|$)|"removed"\s*:`)
	localSourceText = regexp.MustCompile(`source"?\s*[=:]\s*"(\.\.?/[^"\s]*)`)
)

// Protection returns a file of Terraform or Terragrunt that has prevent_destroy, destroy = false or a removed block, or "". It searches
// some files and modules, and the local modules that they call. It reads only text, so it works despite syntax errors. An unreadable
// file counts too.
func Protection(tree fs.FS, paths ...string) string {
	seen := map[string]bool{}
	for len(paths) > 0 {
		next := paths[0]
		paths = paths[1:]
		if seen[next] {
			continue
		}
		seen[next] = true
		for _, name := range configurationFiles(tree, next) {
			text, err := fs.ReadFile(tree, name)
			if err != nil || protectionText.MatchString(string(text)) {
				return name
			}
			for _, call := range localSourceText.FindAllStringSubmatch(string(text), -1) {
				paths = append(paths, path.Join(path.Dir(name), call[1]))
			}
		}
	}
	return ""
}

// configurationFiles returns the files of Terraform and Terragrunt in a directory, or the path itself if it is such a file.
func configurationFiles(tree fs.FS, name string) (files []string) {
	isConfiguration := func(name string) bool {
		return IsModuleFile(path.Base(name)) || path.Ext(strings.TrimSuffix(name, ".json")) == ".hcl"
	}
	if info, err := fs.Stat(tree, name); err == nil && !info.IsDir() && isConfiguration(name) {
		return []string{name}
	}
	entries, _ := fs.ReadDir(tree, name) // a missing module protects nothing
	for _, entry := range entries {
		if !entry.IsDir() && isConfiguration(entry.Name()) {
			files = append(files, path.Join(name, entry.Name()))
		}
	}
	return files
}
