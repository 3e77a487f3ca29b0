package tgconfig

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// top stands for the absolute path of the repository during an evaluation, for example in the result of get_repo_root. The real path
// differs between clones. top therefore contains config.Unknown, which makes any value that is built from it count as not fully known.
const top = "/" + config.Unknown + "repository"

func absolute(name string) string { return path.Join(top, name) }

// resolve returns the path, relative to the top of the repository, of a name that is absolute or relative to the directory base. It
// returns false if that path is outside the repository.
func resolve(base, name string) (string, bool) {
	if !path.IsAbs(name) {
		name = path.Join(top, base, name)
	}
	rest, inside := strings.CutPrefix(path.Clean(name)+"/", top+"/")
	return path.Clean(rest), inside
}

// relative returns the path of target as seen from dir.
func relative(dir, target string) string {
	up := "."
	for !within(target, dir) {
		dir = path.Dir(dir)
		up = path.Join(up, "..")
	}
	return path.Join(up, strings.TrimPrefix(absolute(target), absolute(dir)))
}

func within(name, dir string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

func (r *Reader) exists(name string) bool { return r.inBase(r.source(name)) }

// inBase reports whether a path exists in the tree without mounts. It caches the result, because all units search the same parent
// directories.
func (r *Reader) inBase(name string) bool {
	found, known := r.present[name]
	if !known {
		_, err := fs.Stat(r.base, name)
		found = err == nil
		r.present[name] = found
	}
	return found
}

// pattern turns the unknown parts of a path into wildcards, and lets "?" match a literal bracket.
var pattern = strings.NewReplacer(config.Unknown, "*", "[", "?").Replace

// read records in e.files that the configuration reads the path name, and returns the matching paths of the repository. A relative name
// is tried against each of the bases.
//
// Unknown parts of name act as wildcards, so "../envs/${unknown}.yaml" matches all YAML files in ../envs. If so little of name is known
// that it would match unrelated units, nothing matches, and by is recorded as unresolved instead. by names the function or setting that
// reads the path.
func (e *evaluation) read(by, name string, bases ...string) (found []string) {
	for _, base := range bases {
		at, inside := resolve(base, name)
		switch {
		case name == "" || !inside:
			continue
		case !strings.Contains(at, config.Unknown):
			if e.exists(at) {
				e.files[at] = true
				return []string{at}
			}
			e.missing[pattern(at)] = true
		case strings.HasPrefix(name, config.Unknown): // the path may lead anywhere
			e.unresolved[by] = true
		case strings.HasSuffix(at, config.Unknown) && within(e.unit, path.Dir(at)): // a pattern such as ../* would match other units
			e.unresolved[by] = true
		default:
			if matches := e.matches(at); len(matches) > 0 {
				e.files[at] = true
				found = append(found, matches...)
			} else {
				e.missing[pattern(at)] = true
			}
		}
	}
	return found
}

// recordMentions records the repository's files that the strings in a value name, such as the script of a hook. It considers the
// words that start with "../" or with the path of the repository.
func (e *evaluation) recordMentions(value cty.Value, bases ...string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\r\n\"'=;,()", r) }
	for _, word := range strings.FieldsFunc(strings.Join(stringsIn(value), " "), isSeparator) {
		if !strings.HasPrefix(word, top) && !strings.HasPrefix(word, "../") {
			continue
		}
		for _, base := range bases {
			if at, _ := resolve(base, word); !strings.HasSuffix(at, config.Unknown) {
				e.read("", word, base)
			}
		}
	}
}

// useModule records as inputs a root module, the local modules that it calls, and the paths outside them that their strings name.
func (e *evaluation) useModule(root string) {
	for _, dir := range append([]string{root}, e.modules.LocalModules(e.tree, root, true)...) {
		e.moduleDirs[dir] = true
		if !within(e.unit, dir) {
			e.read("", ".", dir)
		} else if dir != e.unit {
			e.useFilesIn(dir)
		}
		for _, named := range e.modules.Module(e.tree, dir, true).Paths {
			if named.OfModule {
				e.read("", named.Name, dir)
			} else {
				e.read("", named.Name, root)
			}
		}
	}
}

// useFilesIn records the contents of a module that is above the unit, without hidden subdirectories and those that contain units.
func (e *evaluation) useFilesIn(dir string) {
	entries, _ := e.tree.ReadDir(dir) // it contains the unit, so it is readable
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || e.hasUnit(name)) {
			continue
		}
		e.files[name] = true
	}
}

// hasUnit reports whether there is a Terragrunt configuration in or below dir.
func (r *Reader) hasUnit(dir string) (found bool) {
	// The struct hides the other methods of the tree, which keeps the walk from following links. The callback returns no error.
	_ = fs.WalkDir(struct{ fs.FS }{r.tree}, dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || !IsConfigFile(entry.Name()) {
			return nil
		}
		found = true
		return fs.SkipAll
	})
	return found
}

// outsideFiles returns Unit.Files: the recorded paths as patterns. It leaves out a path that is inside the unit's directory or covered
// by another one. It also leaves out the directories above the unit, which were recorded only because they are the known start of a
// computed path.
func (e *evaluation) outsideFiles() (patterns []string) {
	names := slices.DeleteFunc(keys(e.files), func(name string) bool { return within(name, e.unit) || within(e.unit, name) })
	for _, name := range names {
		if !slices.ContainsFunc(names, func(other string) bool { return other != name && coversPath(other, name) }) {
			patterns = append(patterns, pattern(name))
		}
	}
	return patterns
}

// coversPath reports whether name is inside the recorded path outer, or is fully known and matches it as a pattern.
func coversPath(outer, name string) bool {
	if within(name, outer) {
		return true
	}
	matched, _ := path.Match(pattern(outer), name) // a malformed pattern matches nothing
	return matched && !strings.Contains(name, config.Unknown)
}
