package adopt

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A valueFile is a file that users may pass to a root with -var-file or -backend-config.
type valueFile struct {
	path    string
	backend bool
	// keys are the variables or settings in the file.
	keys []string
	// label is the part of the path that distinguishes the file from its alternatives. It is empty for a common file.
	label label
	// shared is true if the file is outside the root and not named after it.
	shared bool
	// selectsEnvironment is true if the label names an environment.
	selectsEnvironment bool
}

// A label is the environment followed by any qualifiers: [prod eu] for config/eu/prod.s3.tfbackend.
type label []string

// includes reports whether a file labelled other applies to an instance labelled l.
func (l label) includes(other label) bool {
	return !slices.ContainsFunc(other, func(part string) bool { return !slices.Contains(l, part) })
}

var (
	valueFileExtensions = strings.Fields(".tfvars .tfbackend .backend .hcl .conf .config")
	// fileTypeWords are words in a path that describe the type of a file, not its environment.
	fileTypeWords = slices.Concat(environmentParents, strings.Fields(`terraform tf tfvars tfbackend json hcl conf config configs
		configuration backend backends state var vars variables values params parameters settings inputs workspace auto`))
	// commonFiles are the names of files that apply to all environments.
	commonFiles = strings.Fields("common defaults base all")
	// sampleFiles are words in a path that mark a file as one that no deployment uses.
	sampleFiles = strings.Fields("example sample template dist tests fixtures tftest")
)

// assignFiles finds the roots to which each var file and backend file may apply.
func (a *adoption) assignFiles() {
	if !slices.ContainsFunc(a.roots, func(r *root) bool { return r.terragrunt == nil }) {
		return
	}
	for _, file := range a.valueFiles {
		a.assignFile(file)
	}
	for _, r := range a.roots {
		for _, f := range r.files {
			f.selectsEnvironment = f.selectsEnvironment || slices.ContainsFunc(r.files, f.isAlternativeTo)
		}
		// Later files win, so general ones come first.
		slices.SortStableFunc(r.files, func(x, y *valueFile) int { return cmp.Compare(x.specificity(), y.specificity()) })
	}
}

// assignFile adds a var file or backend file to the roots near it that may use it.
func (a *adoption) assignFile(file string) {
	dir := path.Dir(file)
	loadedAutomatically := a.moduleDirs[dir] && config.IsAutoVarFile(path.Base(file))
	if loadedAutomatically || !a.included(dir) {
		return
	}
	data, _ := a.tree.ReadFile(file) // an unreadable file is reported if an instance selects it
	keys := config.VariableNames(file, data)
	base, roots, shared := a.rootsNear(file)
	name := relative(base, file)
	if slices.ContainsFunc(words(name), func(word string) bool { return oneOf(sampleFiles, word) }) {
		return
	}
	inEnvironmentsDir := slices.ContainsFunc(words(path.Dir(name)), func(word string) bool { return oneOf(environmentParents, word) })
	for _, r := range roots {
		f := &valueFile{path: file, keys: keys, shared: shared, label: a.labelOf(name, r), backend: r.isBackendFile(name, keys)}
		if len(f.label) > 0 {
			f.selectsEnvironment = f.backend || a.isEnvironment(f.label[0]) || inEnvironmentsDir
		}
		if r.mayUse(f) {
			r.files = append(r.files, f)
		}
	}
}

// specificity ranks a file by the length of its label. Among equals, a root's own file ranks above a shared one.
func (f *valueFile) specificity() int {
	if f.shared {
		return 2 * len(f.label)
	}
	return 2*len(f.label) + 1
}

// isAlternativeTo reports whether two differently labelled files set the same variable.
func (f *valueFile) isAlternativeTo(other *valueFile) bool {
	if len(f.label) == 0 || len(other.label) == 0 {
		return false
	}
	if f.label[0] == other.label[0] || f.shared != other.shared {
		return false
	}
	return slices.ContainsFunc(f.keys, func(key string) bool { return slices.Contains(other.keys, key) })
}

// mayUse reports whether the root could be run with the file.
func (r *root) mayUse(f *valueFile) bool {
	switch {
	case r.terragrunt != nil:
		return false
	case f.backend:
		return !f.shared || r.hasPartialBackend()
	case !strings.Contains(path.Base(f.path), ".tfvars"):
		return false
	}
	return slices.ContainsFunc(f.keys, r.declares) || (!f.shared && f.selectsEnvironment)
}

// rootsNear returns the closest directory above a file that contains roots, and those of its roots that may use the file. shared is
// true if the file is neither inside one of these roots nor named after one.
func (a *adoption) rootsNear(file string) (base string, roots []*root, shared bool) {
	for base = path.Dir(file); ; base = path.Dir(base) {
		if roots = filter(a.roots, func(r *root) bool { return r.dir == base }); len(roots) > 0 {
			return base, roots, false
		}
		if roots = filter(a.roots, func(r *root) bool { return below(r.dir, base) }); len(roots) > 0 || base == "." {
			break
		}
		if a.moduleDirs[base] && (base == path.Dir(file) || !a.moduleAt(base).Complete) {
			return base, nil, false // the file belongs to a module that is not adopted
		}
	}
	elements := pathElements(relative(base, file))
	namesDir := func(dir string) bool {
		return below(dir, base) && slices.ContainsFunc(elements, func(element string) bool { return a.withoutRootName(element, dir) != element })
	}
	if named := filter(roots, func(r *root) bool { return namesDir(r.dir) }); len(named) > 0 {
		return base, named, false
	}
	if slices.ContainsFunc(slices.Collect(maps.Keys(a.moduleDirs)), func(dir string) bool { return namesDir(dir) && !a.included(dir) }) {
		return base, nil, false
	}
	return base, roots, true
}

// pathElements splits a path at slashes and dots, and normalizes each element to lower-case words joined by hyphens.
func pathElements(name string) (elements []string) {
	for _, element := range strings.FieldsFunc(name, func(r rune) bool { return r == '/' || r == '.' }) {
		elements = append(elements, strings.Join(words(element), "-"))
	}
	return elements
}

// withoutRootName removes the name of dir from a path element. For a directory vpc, it turns "vpc" into "", and both "vpc-prod" and
// "prod-vpc" into "prod".
func (a *adoption) withoutRootName(element, dir string) string {
	name := resourceName(path.Base(dir), "")
	if a.isEnvironment(name) || oneOf(fileTypeWords, name) {
		return element
	}
	if element == name {
		return ""
	}
	if rest := strings.TrimSuffix(strings.TrimPrefix(element, name+"-"), "-"+name); a.isEnvironment(rest) {
		return rest
	}
	return element
}

// labelOf returns the label of the file at name: the elements of its path, without the root's name and without words that do not
// distinguish it from other files. An environment comes first.
func (a *adoption) labelOf(name string, r *root) (parts label) {
	for _, element := range pathElements(name) {
		kept := filter(words(a.withoutRootName(element, r.dir)), func(word string) bool { return !oneOf(fileTypeWords, word) })
		part := strings.Join(kept, "-")
		isBackendType := r.module.Backend != nil && part == r.module.Backend.Type
		switch {
		case part == "", oneOf(commonFiles, part), slices.Contains(parts, part), isBackendType:
			continue
		case a.isEnvironment(part):
			parts = slices.Insert(parts, 0, part)
		default:
			parts = append(parts, part)
		}
	}
	return parts
}

// isBackendFile reports whether a file with these keys holds backend settings of the root. The name alone is not enough:
// backend.tfvars may hold the variables of a service called backend.
func (r *root) isBackendFile(name string, keys []string) bool {
	if r.module.Backend == nil {
		return false
	}
	if path.Ext(name) == ".tfbackend" {
		return true
	}
	looksLikeVarFile := strings.Contains(name, ".tfvars") && slices.ContainsFunc(keys, r.declares)
	return slices.ContainsFunc(backendTypes[r.module.Backend.Type].address, func(setting string) bool {
		if !slices.Contains(keys, setting) {
			return false
		}
		if looksLikeVarFile {
			return strings.Contains(name, "backend") && !r.declares(setting)
		}
		return true
	})
}

// environmentFiles returns the backend files or the var files that define the root's environments. Shared files count only if the
// root has none of its own.
func (r *root) environmentFiles(backend bool) []*valueFile {
	files := filter(r.files, func(f *valueFile) bool { return f.backend == backend && f.selectsEnvironment })
	if own := filter(files, func(f *valueFile) bool { return !f.shared }); len(own) > 0 {
		return own
	}
	return files
}

// selectFiles returns the paths of the backend files or the var files that apply to an instance. It skips the instance if it is
// unclear whether a file applies.
func (a *adoption) selectFiles(in *instance, backend bool) (paths []string) {
	question := askVarFile
	if backend {
		question = askBackendFile
	}
	files := filter(in.files, func(f *valueFile) bool { return f.backend == backend })
	// If no file has the instance's label, an unused file may be meant for it and spell its environment differently.
	hasOwn := slices.ContainsFunc(files, func(f *valueFile) bool { return len(f.label) > 0 && in.label.includes(f.label) })
	for _, f := range files {
		switch {
		case in.label.includes(f.label):
			paths = append(paths, f.path)
			isGuess := !backend && (len(f.label) == 0 || len(files) == 1)
			if f.shared || isGuess {
				in.remarks.add(noteAssumedFile, f.path)
			}
		case a.hasInstanceFor(f, in.root):
			continue
		case !f.selectsEnvironment, slices.Contains(in.label, f.label[0]), !hasOwn:
			in.skip(question, f.path)
		case !f.shared:
			in.remarks.add(noteUnusedFile, f.path)
		}
	}
	return paths
}

// hasInstanceFor reports whether the label of a file selects it for any instance of the root or, if the file is shared, of any root.
func (a *adoption) hasInstanceFor(f *valueFile, r *root) bool {
	return slices.ContainsFunc(a.instances, func(in *instance) bool {
		return (in.root == r || f.shared) && in.label.includes(f.label)
	})
}
