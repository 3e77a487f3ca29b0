package secrets

import (
	"io/fs"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// passwordsIn returns the values in a job's environment that outputs must not contain, although no Unit may declare them. The redaction
// hides more values, but many of those are names and IDs.
func passwordsIn(job []string) (found []secret) {
	variables := driver.Variables(job)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if driver.PasswordName.Has(name) {
			found = append(found, secret{source: "the value of " + name, value: variables[name], undeclared: true})
		}
		for _, password := range driver.URLPasswords(variables[name]) {
			found = append(found, secret{source: "the password of the URL in " + name, value: password, undeclared: true})
		}
	}
	return found
}

// inCommit reports whether a file of a Unit's commit matches. It does not search the checkout, to which tools write their secrets. A commit
// or file that cannot be read proves nothing, so it does not match.
func inCommit(git driver.Git, match func(string) bool) (found bool) {
	files, err := git.Commit()
	if err != nil {
		return false
	}
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error { // the visitor returns no error
		data, _ := fs.ReadFile(files, name) // empty for a directory or a link
		if found = match(string(data)); found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}
