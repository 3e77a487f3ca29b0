package authored

import (
	"cmp"
	"errors"
	"io/fs"
	"path"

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

// StacksOf returns the directory with the Stacks of an environment.
func StacksOf(environmentsPath, environment string) string {
	return path.Join(environmentsPath, environment, "stacks")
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

// Documents returns the document files below dir, as [List] finds them. A missing directory has none.
func Documents(t *Tree, dir string) ([]string, error) {
	listing, err := List(t, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return listing.Documents, err
}

// ByName returns the files of a collection by document name, which is the file name without its suffix.
func ByName(t *Tree, dir string) (map[string]string, error) {
	files, err := Documents(t, dir)
	named := make(map[string]string, len(files))
	for _, file := range files {
		name, _ := Stem(file)
		named[name] = file
	}
	return named, err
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

// DecodeStack decodes an authored Stack.
func DecodeStack(file string, data []byte) (*resource.AuthoredRoot, error) {
	return resource.DecodeAuthoredRoot("Stack", file, data)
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
	valid, _ := Decode(t, dir, DecodeStack)
	return valid
}
