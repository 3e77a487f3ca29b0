package terraform

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// reportResolved passes the versions that init has chosen to the controller, which may refuse them. Only a session's first init counts,
// because hooks and plans may write into the directories of modules afterwards.
func (s *session) reportResolved() error {
	if s.unit.OnResolved == nil {
		return nil
	}
	var resolved driver.Resolved
	if providers := config.ReadLockFile(filepath.Join(s.cli.dir, tools.LockFile)); len(providers) > 0 {
		resolved.Providers = map[string]string{}
		for _, p := range providers {
			resolved.Providers[p.Address] = p.Version
		}
	}
	modules, err := resolvedModules(s.cli.dir, s.cli.dataDir(), s.download)
	if err != nil {
		s.cli.note("The versions of the modules are not recorded: " + err.Error())
	}
	if len(modules) > 0 {
		resolved.Modules = modules
		resolved.Commits, resolved.ComputedSources = s.moduleSources()
	}
	if err := s.unit.OnResolved(resolved); err != nil {
		return finalError{err}
	}
	s.unit.OnResolved = nil
	return nil
}

// moduleSources returns Commits and ComputedSources of driver.Resolved.
func (s *session) moduleSources() (commits map[string]string, computed bool) {
	installed, _ := config.InstalledModules(s.cli.dir, s.cli.dataDir()) // resolvedModules has read them
	for key, m := range installed {
		if key == "" || m.IsLocal() {
			computed = computed || config.ComputesSources(os.DirFS(m.Dir), s.cli.tool.Product == tools.OpenTofu)
		} else if commit := checkedOut(filepath.Join(s.cli.dataDir(), "modules", key)); commit != "" && m.Version == "" {
			if commits == nil {
				commits = map[string]string{}
			}
			commits[key] = commit
		}
	}
	return commits, computed
}

var commitID = regexp.MustCompile(`^[0-9a-f]{40,64}$`)

// checkedOut returns the commit of a fresh clone, or "" for any other directory.
func checkedOut(dir string) string {
	repository := os.DirFS(filepath.Join(dir, ".git"))
	head, _ := fs.ReadFile(repository, "HEAD")
	if branch, isBranch := strings.CutPrefix(string(head), "ref: "); isBranch {
		head, _ = fs.ReadFile(repository, strings.TrimSpace(branch))
	}
	return commitID.FindString(strings.TrimSpace(string(head)))
}

// resolvedModules returns driver.Resolved.Modules for the initialized root module in dir. download is nil unless that module is remote.
//
// A digest covers the directory of a module and those of the local modules that it calls. It omits the rest of their repository, so
// that a commit to another module there does not change it.
func resolvedModules(dir, dataDir string, download *terragrunt.Download) (map[string]string, error) {
	installed, err := config.InstalledModules(dir, dataDir)
	if err != nil {
		return nil, err
	}
	versions := map[string]string{}
	digests := map[string]map[string]string{} // by the key of a remote module, and then by the rest of a module's key
	for _, m := range installed {
		remote := m
		for remote.IsLocal() {
			remote = installed[remote.CallerKey()]
		}
		key := cmp.Or(remote.Key, driver.RootModule)
		switch {
		case remote.Version != "":
			versions[key] = remote.Version
			continue
		case remote.Key == "" && download == nil:
			continue // the Unit's own files
		case digests[key] == nil:
			digests[key] = map[string]string{}
		}
		isAdded := func(name string) bool { return m.Key == "" && download.Adds(name) }
		if digests[key][strings.TrimPrefix(m.Key, remote.Key)], err = digestOfModule(os.DirFS(m.Dir), isAdded); err != nil {
			return nil, err
		}
	}
	for key, parts := range digests {
		versions[key] = document.Digest(document.From(parts))
	}
	return versions, nil
}

// digestOfModule returns a digest of the names and contents of a module's files, apart from some. It omits the other modules below it,
// such as examples, because those that it calls have their own digests. It also omits hidden files: they include .git, and init drops
// them when it copies a download for a second call.
func digestOfModule(tree fs.FS, omits func(name string) bool) (string, error) {
	files := map[string]string{}
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		hidden := strings.HasPrefix(filepath.Base(name), ".")
		switch {
		case err != nil, name == ".":
			return err
		case entry.IsDir() && (hidden || isModule(tree, name)):
			return fs.SkipDir
		case hidden, omits(name):
			return nil
		}
		if target, err := fs.Stat(tree, name); err == nil && target.Mode().IsRegular() { // a link may lead nowhere
			data, err := fs.ReadFile(tree, name)
			files[name] = document.SHA256Hex(data)
			return err
		}
		return nil
	})
	return document.Digest(document.From(files)), err
}

// isModule reports whether a directory has configuration files.
func isModule(tree fs.FS, dir string) bool {
	entries, _ := fs.ReadDir(tree, dir) // the walk reports the error
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return config.IsModuleFile(e.Name()) })
}
