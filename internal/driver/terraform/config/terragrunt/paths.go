package terragrunt

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// top is the absolute path of the repository during an evaluation. Its name differs between clones, so it is unknown.
const top = "/" + config.Unknown + "repository"

func absolute(name string) string { return path.Join(top, name) }

// resolve makes a path relative to the top of the repository, and reports whether it is inside.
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
		dir, up = path.Dir(dir), path.Join(up, "..")
	}
	return path.Join(up, strings.TrimPrefix(absolute(target), absolute(dir)))
}

func within(name, dir string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

func (r *Reader) exists(name string) bool { return r.inBase(r.source(name)) }

// inBase caches its results, because all units search the same parent directories.
func (r *Reader) inBase(name string) bool {
	found, known := r.present[name]
	if !known {
		_, err := fs.Stat(r.base, name)
		found, r.present[name] = err == nil, err == nil
	}
	return found
}

// pattern turns the unknown parts of a path into wildcards, and lets "?" match a literal bracket.
var pattern = strings.NewReplacer(config.Unknown, "*", "[", "?").Replace

// read records a path that the function or setting `by` reads, and returns the files that match it. The path is relative to any
// of the bases.
func (e *evaluation) read(by, name string, bases ...string) (found []string) {
	for _, base := range bases {
		at, inside := resolve(base, name)
		switch {
		case name == "" || !inside:
		case !strings.Contains(at, config.Unknown):
			if e.exists(at) {
				e.files[at] = true
				return []string{at}
			}
		case strings.HasPrefix(name, config.Unknown), strings.HasSuffix(at, config.Unknown) && within(e.unit, path.Dir(at)):
			e.unresolved[by] = true // as a pattern, it would match every unit nearby
		default:
			if matches := e.matches(at); len(matches) > 0 {
				e.files[at], found = true, append(found, matches...)
			}
		}
	}
	return found
}

// mentionAll records the words in a value's strings that name something in the repository, such as the script of a hook.
func (e *evaluation) mentionAll(value cty.Value, bases ...string) {
	if !value.IsKnown() || value.Type() != cty.String {
		for _, item := range items(value) {
			if item.IsKnown() {
				e.mentionAll(item, bases...)
			}
		}
		return
	}
	for _, word := range strings.FieldsFunc(text(value), func(r rune) bool { return strings.ContainsRune(" \t\r\n\"'=;,()", r) }) {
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

// useModule records a root module, the local modules that it calls, and the files above them that they name.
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

// useFilesIn records a module above the unit, without the subdirectory that leads to the unit and its siblings.
func (e *evaluation) useFilesIn(dir string) {
	entries, _ := e.tree.ReadDir(dir) // it contains the unit, so it is readable
	for _, entry := range entries {
		if !entry.IsDir() || !strings.HasPrefix(entry.Name(), ".") && !e.hasUnit(path.Join(dir, entry.Name())) {
			e.files[path.Join(dir, entry.Name())] = true
		}
	}
}

func (r *Reader) hasUnit(dir string) (found bool) {
	_ = fs.WalkDir(struct{ fs.FS }{r.tree}, dir, func(_ string, entry fs.DirEntry, err error) error { // without following links
		if found = found || err == nil && IsConfigFile(entry.Name()); found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// outsideFiles returns the recorded paths, except for those that the unit's directory or another path covers. A parent of the
// unit is only the start of a longer path.
func (e *evaluation) outsideFiles() (patterns []string) {
	names := slices.DeleteFunc(keys(e.files), func(name string) bool { return within(name, e.unit) || within(e.unit, name) })
	for _, name := range names {
		if !slices.ContainsFunc(names, func(other string) bool {
			matched, _ := path.Match(pattern(other), name)
			return other != name && (within(name, other) || matched && !strings.Contains(name, config.Unknown))
		}) {
			patterns = append(patterns, pattern(name))
		}
	}
	return patterns
}
