package authored

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Collections returns the directories with the documents of an environment.
func Collections(environmentsPath, environment string) []string {
	return []string{UnitsOf(environmentsPath, environment), StacksOf(environmentsPath, environment)}
}

// UnitsOf returns the directory with the Units of an environment.
func UnitsOf(environmentsPath, environment string) string {
	return path.Join(environmentsPath, environment, "units")
}

const stacksDirectory = "stacks"

// StacksOf returns the directory with the Stacks of an environment.
func StacksOf(environmentsPath, environment string) string {
	return path.Join(environmentsPath, environment, stacksDirectory)
}

// TemplatesOf returns the StackTemplate directories in order of precedence: the environment's, then the Project's.
func TemplatesOf(environmentsPath, environment, shared string) []string {
	return []string{path.Join(environmentsPath, environment, "stack-templates"), shared}
}

// FindTemplate returns a StackTemplate's file from the first directory that has it, or "".
func FindTemplate(t *Tree, dirs []string, name string) (string, error) {
	for _, dir := range dirs {
		if file, err := Find(t, path.Join(dir, name)); file != "" || err != nil {
			return file, err
		}
		if nested, err := ByName(t, dir); nested[name] != "" || err != nil {
			return nested[name], err
		}
	}
	return "", nil
}

// listCollection is List for a directory that may be missing, and then has no documents.
func listCollection(t *Tree, dir string) (Listing, error) {
	listing, err := List(t, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return Listing{}, nil
	}
	return listing, err
}

// Documents returns the document files below dir, as [List] finds them. A missing directory has none.
func Documents(t *Tree, dir string) ([]string, error) {
	listing, err := listCollection(t, dir)
	return listing.Documents, err
}

// A Place is where a document is written. Line is that of a listed Stack in its Environment, and 0 for a document with its own file.
type Place struct {
	File string
	Line int
}

// IsListed reports whether the Place is an entry of spec.stacks.
func (p Place) IsListed() bool { return p.Line > 0 }

// String returns "FILE" or "FILE:LINE".
func (p Place) String() string {
	if p.IsListed() {
		return p.File + ":" + strconv.Itoa(p.Line)
	}
	return p.File
}

// Places returns the documents of a collection by name, which is the file name without its suffix, or the entry of spec.stacks.
func Places(t *Tree, dir string) (map[string]Place, error) {
	listing, err := listCollection(t, dir)
	places := make(map[string]Place, len(listing.Documents)+len(listing.Stacks))
	for _, s := range listing.Stacks {
		places[s.Name] = s.Place()
	}
	for _, file := range listing.Documents {
		name, _ := Stem(file)
		places[name] = Place{File: file}
	}
	return places, err
}

// ByName returns the file of each of the Places.
func ByName(t *Tree, dir string) (map[string]string, error) {
	places, err := Places(t, dir)
	files := make(map[string]string, len(places))
	for name, place := range places {
		files[name] = place.File
	}
	return files, err
}

// Each calls visit for each document below dir, with its content or the error from reading it. It stops when visit fails.
func Each(t *Tree, dir string, visit func(file string, data []byte, readErr error) error) error {
	files, err := Documents(t, dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		data, readErr := t.ReadFile(file)
		if err := visit(file, data, readErr); err != nil {
			return err
		}
	}
	return nil
}

// Decode returns the valid documents of a collection, and the first error.
func Decode[T any](t *Tree, dir string, decode func(file string, data []byte) (T, error)) (valid []T, first error) {
	err := Each(t, dir, func(file string, data []byte, readErr error) error {
		decoded, err := decode(file, data)
		if err = cmp.Or(readErr, err); err == nil {
			valid = append(valid, decoded)
		}
		first = cmp.Or(first, err)
		return nil
	})
	return valid, cmp.Or(err, first)
}

// DecodeStacks returns the valid Stacks of a collection, including the listed ones, and the first error.
func DecodeStacks(t *Tree, dir string) (valid []*resource.AuthoredRoot, first error) {
	listing, err := listCollection(t, dir)
	if err != nil {
		return nil, err
	}
	add := func(s *resource.AuthoredRoot, err error) {
		if err == nil {
			valid = append(valid, s)
		}
		first = cmp.Or(first, err)
	}
	for _, file := range listing.Documents {
		data, readErr := t.ReadFile(file)
		s, err := resource.DecodeAuthoredRoot("Stack", file, data)
		add(s, cmp.Or(readErr, err))
	}
	for _, s := range listing.Stacks {
		add(s.Decode())
	}
	return valid, first
}

// Units returns the Units of a collection by name. It skips invalid documents, which validate and apply report.
func Units(t *Tree, dir string) map[string]*resource.AuthoredUnit {
	units := map[string]*resource.AuthoredUnit{}
	valid, _ := Decode(t, dir, resource.DecodeAuthoredUnit)
	for _, u := range valid {
		units[u.Name] = u
	}
	return units
}

// Stacks returns the Stacks of a collection. It skips invalid documents, as Units does.
func Stacks(t *Tree, dir string) []*resource.AuthoredRoot {
	valid, _ := DecodeStacks(t, dir)
	return valid
}
