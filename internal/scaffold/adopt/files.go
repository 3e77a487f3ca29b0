package adopt

import (
	"path"
	"slices"
	"strings"
)

// A valueFile is a file that users may pass to a root with -var-file or -backend-config.
type valueFile struct {
	path    string
	backend bool
	// keys are the variables or settings in the file.
	keys []string
	// label is the part of the path that distinguishes the file from its alternatives. It is empty for a common file.
	label label
	// shared is true if the file is outside the root and not named after it, so that it may be meant for several roots.
	shared bool
	// selectsEnvironment is true if the label names an environment.
	selectsEnvironment bool
}

// A label holds the parts of a file's path that say which deployment the file is for: the environment, followed by any qualifiers.
// config/eu/prod.s3.tfbackend has the label [prod eu], and common.tfvars has an empty one. Instances have labels too, and an instance
// uses each file whose label is a subset of its own.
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

// specificity ranks a file by the length of its label. Among equals, a root's own file ranks above a shared one.
func (f *valueFile) specificity() int {
	if f.shared {
		return 2 * len(f.label)
	}
	return 2*len(f.label) + 1
}

// isAlternativeTo reports whether two differently labelled files set the same variable, as blue.tfvars and green.tfvars might. A run
// would use only one of them, so their labels are taken to be environments.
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

func (r *root) environmentBackendFiles() []*valueFile { return r.environmentFiles(true) }
func (r *root) environmentVarFiles() []*valueFile     { return r.environmentFiles(false) }

// selectFiles returns the paths of the backend files or the var files that apply to an instance. It skips the instance if it is
// unclear whether a file applies, unless the user has named the files that do. Those are answered.
func (a *adoption) selectFiles(in *instance, backend bool, answered []string) (paths []string) {
	question := askVarFile
	if backend {
		question = askBackendFile
	}
	files := filter(in.files, func(f *valueFile) bool { return f.backend == backend })
	hasOwn := slices.ContainsFunc(files, func(f *valueFile) bool { return len(f.label) > 0 && in.label.includes(f.label) })
	for _, f := range files {
		switch {
		case in.label.includes(f.label):
			paths = append(paths, f.path)
			isGuess := !backend && (len(f.label) == 0 || len(files) == 1)
			if (f.shared || isGuess) && !slices.Contains(answered, f.path) {
				in.remarks.Add(noteAssumedFile, f.path)
			}
		case len(answered) > 0:
			continue // the answers settle the other files
		case a.hasInstanceFor(f, in.root):
			continue // the file is for another instance
		case !f.selectsEnvironment, slices.Contains(in.label, f.label[0]), !hasOwn:
			// No instance uses the file, and it may be meant for this one: it names no environment, or it names this one with a further
			// qualifier, or the instance has no file of its own and the name may be another spelling of its environment.
			in.skip(question, f.path)
		case !f.shared:
			in.remarks.Add(noteUnusedFile, f.path)
		}
	}
	return paths
}

// hasInstanceFor reports whether the label of a file selects it for any instance of the root or, if the file is shared, of any root.
func (s instanceSet) hasInstanceFor(f *valueFile, r *root) bool {
	return slices.ContainsFunc(s.instances, func(in *instance) bool {
		return (in.root == r || f.shared) && in.label.includes(f.label)
	})
}
