package authored

import (
	"errors"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Collections are the directories with the documents of an environment (chapter B, 2.1).
func Collections(environmentsPath, environment string) []string {
	return []string{UnitsOf(environmentsPath, environment), StacksOf(environmentsPath, environment)}
}

// UnitsOf is the directory with the Units of an environment.
func UnitsOf(environmentsPath, environment string) string {
	return path.Join(environmentsPath, environment, "units")
}

// StacksOf is the directory with the Stacks of an environment.
func StacksOf(environmentsPath, environment string) string {
	return path.Join(environmentsPath, environment, "stacks")
}

// TemplatesOf are the directories with the StackTemplates that Stacks of an environment may name: the environment's own, which go
// first, and shared, those of the Project.
func TemplatesOf(environmentsPath, environment, shared string) []string {
	return []string{path.Join(environmentsPath, environment, "stack-templates"), shared}
}

// FindTemplate is the file with a StackTemplate in the first of the directories that has one, "" for none.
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

// Documents are the files of a collection, as [List] finds them; a directory that does not exist has none.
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

// Each reads the documents of a collection, in order, until visit returns an error. unread is why a file could not be read, nil
// when data is its content; visit decides what that means.
func Each(t *Tree, dir string, visit func(file string, data []byte, unread error) error) error {
	files, err := Documents(t, dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		data, unread := t.ReadFile(file)
		if err := visit(file, data, unread); err != nil {
			return err
		}
	}
	return nil
}

// Units are the Units of a collection by their names, as far as they can be read: what is wrong with others is for whoever validates
// or applies them.
func Units(t *Tree, dir string) map[string]*resource.AuthoredUnit {
	units := map[string]*resource.AuthoredUnit{}
	_ = Each(t, dir, func(file string, data []byte, unread error) error {
		if unread != nil {
			return nil
		}
		if u, err := resource.DecodeAuthoredUnit(file, data); err == nil {
			units[u.Name] = u
		}
		return nil
	})
	return units
}
