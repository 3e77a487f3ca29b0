package versionpins

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A remoteModule is a downloaded module in the working directory.
type remoteModule struct {
	records.ModuleVersion
	// source is the address in its call, and constraint the argument version.
	source, constraint string
	fromRegistry       bool
	// isClone is set for a root module or a catalog that Terragrunt has cloned.
	isClone bool
	// isExact is set for a root module whose source names one version in a registry, so that it cannot move.
	isExact bool
}

var exactRegistrySource = regexp.MustCompile(`^tfr://.*[?&]version=v?\d+\.\d+\.\d+[\w.+-]*(&|$)`)

// remoteModules returns the remote modules of the working directory by the path of their calls. One that is no clone has no Commit.
func (w Workdir) remoteModules() (map[string]remoteModule, error) {
	download := w.Download
	if download != nil && download.HasEarlyHook { // its digest could cover a secret
		download = nil
	}
	listed, err := config.InstalledModules(w.Dir, w.DataDir)
	if err != nil {
		return nil, err
	}
	versions, err := resolvedModules(listed, download)
	if err != nil {
		return nil, err
	}
	constraints := map[string]map[string]string{} // by the key of the caller
	modules := map[string]remoteModule{}
	for path, version := range versions {
		entry := listed[path]
		m := remoteModule{ModuleVersion: records.ModuleVersion{Version: version}, source: entry.Source, fromRegistry: entry.Version != ""}
		switch caller := entry.CallerKey(); {
		case path == driver.RootModule:
			m.source, m.constraint = download.Source, download.Constraint
			m.isExact = exactRegistrySource.MatchString(m.source)
		case m.fromRegistry:
			if constraints[caller] == nil {
				constraints[caller] = w.constraintsIn(listed[caller].Dir)
			}
			m.constraint = constraints[caller][entry.Name()]
		default:
			m.Commit = checkedOut(filepath.Join(w.DataDir, config.ModulesDir, path))
		}
		m.Call = w.callOf(m.source, m.constraint)
		modules[path] = m
	}
	return modules, nil
}

// nameOf returns the address of a source without credentials or secrets.
func (w Workdir) nameOf(source string) string {
	return w.Mask.String(config.ParseSourceAddress(source).WithoutCredentials().String())
}

// callOf returns records.ModuleVersion.Call.
func (w Workdir) callOf(source, constraint string) string {
	return document.Digest(document.From(map[string]string{"source": w.nameOf(source), "version": constraint}))
}

func (w Workdir) constraintsIn(dir string) map[string]string {
	return config.Constraints(os.DirFS(dir), w.Tofu)
}

// unlistedCall returns a call of the initialized root module that the tool's manifest lacks, or "". Then the manifest, which is no stable
// interface, has another place or format than this program knows.
func (w Workdir) unlistedCall() string {
	listed, _ := config.InstalledModules(w.Dir, w.DataDir) // none if it is unreadable
	for _, name := range slices.Sorted(maps.Keys(w.constraintsIn(w.Dir))) {
		if listed[name].Source == "" {
			return name
		}
	}
	return ""
}

// lockedProviders returns the version of each provider in the lock file by address, or nil.
func (w Workdir) lockedProviders() (versions map[string]string) {
	for _, p := range config.ReadLockFile(filepath.Join(w.Dir, tools.LockFile)) {
		if versions == nil {
			versions = map[string]string{}
		}
		versions[p.Address] = p.Version
	}
	return versions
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

// resolvedModules returns the resource.ModuleVersion.Version of each remote module among the installed ones. download is nil unless the root
// module is remote.
//
// A digest covers the directory of a module and those of the local modules that it calls. It omits the rest of their repository, so
// that a commit to another module there does not change it.
func resolvedModules(installed map[string]config.InstalledModule, download *tgrun.Download) (_ map[string]string, err error) {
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
