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
	// fillers describe the type of a file, not its environment.
	fillers = slices.Concat(environmentParents, strings.Fields(`terraform tf tfvars tfbackend json hcl conf config configs
		configuration backend backends state var vars variables values params parameters settings inputs workspace auto`))
	commonFiles = strings.Fields("common defaults base all")
	sampleFiles = strings.Fields("example sample template dist tests fixtures tftest")
)

// assignFiles finds the roots to which each var file and backend file may apply.
func (a *adoption) assignFiles() {
	if !slices.ContainsFunc(a.roots, func(r *root) bool { return r.terragrunt == nil }) {
		return
	}
	for _, file := range a.valueFiles {
		dir := path.Dir(file)
		if a.moduleDirs[dir] && config.IsAutoVarFile(path.Base(file)) || !a.included(dir) {
			continue
		}
		data, _ := a.tree.ReadFile(file) // an unreadable file is reported if an instance selects it
		keys := config.VariableNames(file, data)
		base, roots, shared := a.rootsNear(file)
		name := relative(base, file)
		if slices.ContainsFunc(words(name), func(word string) bool { return oneOf(sampleFiles, word) }) {
			continue
		}
		for _, r := range roots {
			f := &valueFile{path: file, keys: keys, shared: shared, label: a.labelOf(name, r), backend: r.isBackendFile(name, keys)}
			f.selectsEnvironment = len(f.label) > 0 && (f.backend || a.isEnvironment(f.label[0]) ||
				slices.ContainsFunc(words(path.Dir(name)), func(word string) bool { return oneOf(environmentParents, word) }))
			if r.mayUse(f) {
				r.files = append(r.files, f)
			}
		}
	}
	for _, r := range a.roots {
		for _, f := range r.files {
			f.selectsEnvironment = f.selectsEnvironment || slices.ContainsFunc(r.files, f.isAlternativeTo)
		}
		// Later files win, so general ones come first.
		slices.SortStableFunc(r.files, func(x, y *valueFile) int { return cmp.Compare(x.specificity(), y.specificity()) })
	}
}

func (f *valueFile) specificity() int {
	if f.shared {
		return 2 * len(f.label)
	}
	return 2*len(f.label) + 1
}

// isAlternativeTo reports whether two differently labelled files set the same variable.
func (f *valueFile) isAlternativeTo(other *valueFile) bool {
	return len(f.label) > 0 && len(other.label) > 0 && f.label[0] != other.label[0] && f.shared == other.shared &&
		slices.ContainsFunc(f.keys, func(key string) bool { return slices.Contains(other.keys, key) })
}

func (r *root) mayUse(f *valueFile) bool {
	switch {
	case r.terragrunt != nil:
		return false
	case f.backend:
		return !f.shared || r.hasPartialBackend()
	}
	return strings.Contains(path.Base(f.path), ".tfvars") && (slices.ContainsFunc(f.keys, r.declares) || !f.shared && f.selectsEnvironment)
}

// rootsNear returns the closest directory above a file that contains roots, and those of its roots that may use the file.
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

func pathElements(name string) (elements []string) {
	for _, element := range strings.FieldsFunc(name, func(r rune) bool { return r == '/' || r == '.' }) {
		elements = append(elements, strings.Join(words(element), "-"))
	}
	return elements
}

// withoutRootName removes the name of dir from "vpc", "vpc-prod" and "prod-vpc".
func (a *adoption) withoutRootName(element, dir string) string {
	name := resourceName(path.Base(dir), "")
	if a.isEnvironment(name) || oneOf(fillers, name) {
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

func (a *adoption) labelOf(name string, r *root) (l label) {
	for _, element := range pathElements(name) {
		part := strings.Join(filter(words(a.withoutRootName(element, r.dir)), func(word string) bool { return !oneOf(fillers, word) }), "-")
		switch {
		case part == "", oneOf(commonFiles, part), slices.Contains(l, part), r.module.Backend != nil && part == r.module.Backend.Type:
		case a.isEnvironment(part):
			l = slices.Insert(l, 0, part)
		default:
			l = append(l, part)
		}
	}
	return l
}

// isBackendFile looks at the contents as well as the name: backend.tfvars may hold the variables of a service called backend.
func (r *root) isBackendFile(name string, keys []string) bool {
	if r.module.Backend == nil {
		return false
	}
	if path.Ext(name) == ".tfbackend" {
		return true
	}
	return slices.ContainsFunc(backendTypes[r.module.Backend.Type].address, func(setting string) bool {
		return slices.Contains(keys, setting) && (!slices.ContainsFunc(keys, r.declares) || !strings.Contains(name, ".tfvars") ||
			strings.Contains(name, "backend") && !r.declares(setting))
	})
}

// environmentFiles returns the backend files or var files that define the root's environments. Its own take precedence.
func (r *root) environmentFiles(backend bool) []*valueFile {
	files := filter(r.files, func(f *valueFile) bool { return f.backend == backend && f.selectsEnvironment })
	if own := filter(files, func(f *valueFile) bool { return !f.shared }); len(own) > 0 {
		return own
	}
	return files
}

// selectFiles returns the paths of the backend files or var files that apply to an instance.
func (a *adoption) selectFiles(in *instance, backend bool) (paths []string) {
	question := askVarFile
	if backend {
		question = askBackendFile
	}
	files := filter(in.files, func(f *valueFile) bool { return f.backend == backend })
	// Without a file of its own, the instance may be the user of a file that spells its environment differently.
	hasOwn := slices.ContainsFunc(files, func(f *valueFile) bool { return len(f.label) > 0 && in.label.includes(f.label) })
	for _, f := range files {
		switch {
		case in.label.includes(f.label):
			paths = append(paths, f.path)
			if f.shared || !backend && (len(f.label) == 0 || len(files) == 1) {
				in.remarks.add(noteAssumedFile, f.path)
			}
		case slices.ContainsFunc(a.instances, func(other *instance) bool {
			return (other.root == in.root || f.shared) && other.label.includes(f.label)
		}):
		case !f.selectsEnvironment, slices.Contains(in.label, f.label[0]), !hasOwn:
			in.skip(question, f.path)
		case !f.shared:
			in.remarks.add(noteUnusedFile, f.path)
		}
	}
	return paths
}
