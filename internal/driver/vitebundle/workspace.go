package vitebundle

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const npmLockFile = "package-lock.json"

// packageManagers are the package managers, with their lock files and the commands that errors suggest.
var packageManagers = []struct{ lockFile, commands string }{
	{npmLockFile, "[npm ci, npm run build]"},
	{"pnpm-lock.yaml", "[pnpm install --frozen-lockfile, pnpm run build]"},
	{"yarn.lock", "[yarn install --frozen-lockfile, yarn run build]"},
	{"bun.lock", "[bun install --frozen-lockfile, bun run build]"},
	{"bun.lockb", "[bun install --frozen-lockfile, bun run build]"},
}

// rootSettings are the files in a workspace's root, apart from lock files, that affect the builds of all packages.
var rootSettings = []string{"package.json", "pnpm-workspace.yaml", ".npmrc", ".pnpmfile.cjs", ".yarnrc", ".yarnrc.yml", ".yarn",
	"bunfig.toml", "patches", "tsconfig.json", "tsconfig.base.json"}

// A workspace is the set of packages that share a lock file. A package with a lock file of its own forms a workspace by itself.
type workspace struct {
	tree fs.FS
	// root and dir are the directories of the lock file and of the Unit's package.
	root, dir string
	// members are the directories of the other packages, sorted.
	members []string
}

// workspaceOf returns the workspace of the package in dir. Its root is the nearest parent directory that has a lock file and declares
// the package. If there is none, or if the package has a lock file of its own, the root is dir.
func workspaceOf(tree fs.FS, dir string) workspace {
	standalone := workspace{tree: tree, root: dir, dir: dir}
	if !fs.ValidPath(dir) || standalone.hasLockFile() {
		return standalone
	}
	candidate := standalone
	for candidate.root != "." {
		candidate.root = path.Dir(candidate.root)
		if members := candidate.packages(); candidate.hasLockFile() && slices.Contains(members, dir) {
			candidate.members = slices.DeleteFunc(members, func(member string) bool { return member == dir })
			return candidate
		}
	}
	return standalone
}

func (w workspace) hasLockFile() bool { return w.suggestedCommands() != "" }

// has reports whether the workspace's root has a file or directory.
func (w workspace) has(name string) bool {
	_, err := fs.Stat(w.tree, path.Join(w.root, name))
	return err == nil
}

// suggestedCommands returns the usual build commands for the workspace's lock file, or "" without one.
func (w workspace) suggestedCommands() string {
	for _, m := range packageManagers {
		if w.has(m.lockFile) {
			return m.commands
		}
	}
	return ""
}

// read parses a JSON or YAML file. Errors are ignored, because the file is optional and the package manager reports an invalid
// one.
func (w workspace) read(dir, name string) *document.Node {
	data, err := fs.ReadFile(w.tree, path.Join(dir, name))
	if err != nil {
		return nil
	}
	n, _ := document.DecodeLenient(name, data)
	return n
}

// packagePatterns returns the patterns by which the root declares its packages.
func (w workspace) packagePatterns() []string {
	declared := w.read(w.root, "package.json").Get("workspaces")
	return slices.Concat(declared.Strs(), declared.Get("packages").Strs(), w.read(w.root, "pnpm-workspace.yaml").Get("packages").Strs())
}

// packages returns the directories that the root declares as its packages, sorted.
func (w workspace) packages() []string {
	found := map[string]bool{}
	for _, pattern := range w.packagePatterns() {
		pattern, excluded := strings.CutPrefix(pattern, "!")
		// An invalid pattern matches nothing.
		manifests, _ := doublestar.Glob(w.tree, path.Join(w.root, pattern, "package.json"), doublestar.WithNoFollow())
		for _, manifest := range manifests {
			if excluded {
				delete(found, path.Dir(manifest))
			} else {
				found[path.Dir(manifest)] = true
			}
		}
	}
	delete(found, w.root)
	return slices.Sorted(maps.Keys(found))
}

// installedFiles returns the files that an installation reads without affecting the build: the package.json files above the root,
// in which tools look for a workspace, those of the other packages, and their programs, which npm links. The programs of a package that
// the root depends on are left out, because the build may run them.
func (w workspace) installedFiles() []string {
	files := driver.InParents(w.root, "package.json")
	tools := dependencyNames(w.read(w.root, "package.json"))
	for _, member := range w.members {
		files = append(files, path.Join(member, "package.json"))
		manifest := w.read(member, "package.json")
		if slices.Contains(tools, manifest.Get("name").Str()) {
			continue
		}
		for _, program := range manifest.Get("bin").Texts() {
			files = append(files, path.Join(member, program))
		}
	}
	return files
}

// dependencyNames returns the packages that a package.json file depends on.
func dependencyNames(manifest *document.Node) (names []string) {
	for _, group := range []string{"dependencies", "devDependencies", "optionalDependencies", "peerDependencies"} {
		for _, dependency := range manifest.Get(group).Fields() {
			names = append(names, dependency.Key)
		}
	}
	return names
}

// externalInputs returns the root's lock file and settings, and the packages that the Unit's package depends on.
func (w workspace) externalInputs() (parts []driver.Part) {
	if w.root == w.dir {
		return nil
	}
	for _, name := range rootFiles() {
		if file := path.Join(w.root, name); w.has(name) {
			parts = append(parts, driver.Part{Path: file, Name: "file " + file})
		}
	}
	for _, dir := range w.dependencies() {
		parts = append(parts, driver.Part{Path: dir, Name: "directory " + dir})
	}
	return parts
}

// rootFiles returns the names of the inputs in a workspace's root.
func rootFiles() []string {
	names := slices.Clone(rootSettings)
	for _, m := range packageManagers {
		names = append(names, m.lockFile)
	}
	return names
}

// soughtInputs implements driver.Analysis.SoughtInputs. A package without a lock file of its own may have lost its whole workspace.
func (w workspace) soughtInputs() []string {
	if w.root == w.dir && w.hasLockFile() {
		return nil
	}
	sought := driver.InParents(w.dir, rootFiles()...)
	for _, pattern := range w.packagePatterns() {
		sought = append(sought, path.Join(w.root, pattern, "package.json"))
	}
	return sought
}

// dependencies returns the directories of the direct and indirect dependencies inside the workspace, sorted.
func (w workspace) dependencies() []string {
	unvisited := map[string]string{} // directories by package name
	for _, member := range w.members {
		unvisited[w.read(member, "package.json").Get("name").Str()] = member
	}
	dirs := []string{w.dir}
	for i := 0; i < len(dirs); i++ {
		for _, name := range dependencyNames(w.read(dirs[i], "package.json")) {
			if dir, inside := unvisited[name]; inside {
				dirs = append(dirs, dir)
				delete(unvisited, name)
			}
		}
	}
	return slices.Sorted(slices.Values(dirs[1:]))
}

// checkNpm returns the reason why the default commands cannot build the package, or nil.
func (w workspace) checkNpm() *driver.Error {
	if w.has(npmLockFile) {
		return nil
	}
	problem := driver.Invalid("/source/path",
		strconv.Quote(w.dir)+" has no package-lock.json, which npm ci needs", "run npm install there and commit the file")
	if commands := w.suggestedCommands(); commands != "" {
		problem.Fix = "for its own package manager, set in spec.build: commands: " + commands
	}
	return problem
}
