// Package observedtest builds desired states in memory, for tests that pair the Units of two environments.
package observedtest

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// State returns a state without Receipts. It has a Unit for each word of units:
//
//	db       a Command without a source
//	db=dir   a Command with that source directory
//	db=tf:x  a Terraform Unit with the source directory x
//	db=tg:x  the same, run by Terragrunt
//	db=dir!  a Unit that is marked for deletion
func State(t *testing.T, units string) *observed.State {
	t.Helper()
	files := tree{}
	for word := range strings.FieldsSeq(units) {
		word, marked := strings.CutSuffix(word, "!")
		u := Unit(t, word)
		if marked {
			u = u.Marked()
		}
		data, err := u.Encode(document.YAML)
		if err != nil {
			t.Fatal(err)
		}
		files[resource.UnitPath(u.Metadata.Name, document.YAML)] = data
	}
	state, err := observed.Load(observed.Plane{Tree: files}, observed.Plane{Tree: tree{}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// Unit returns the desired Unit for one word of State, without the mark.
func Unit(t *testing.T, word string) *resource.Unit {
	t.Helper()
	name, dir, _ := strings.Cut(word, "=")
	kind, spec := "Command", "commands: {apply: run}"
	dir, isTerraform := strings.CutPrefix(dir, "tf:")
	if isTerraform {
		kind, spec = "Terraform", "terraform: {backend: {path: state}, variables: {}, observeOutputs: []}"
	}
	dir, isTerragrunt := strings.CutPrefix(dir, "tg:")
	if isTerragrunt {
		kind, spec = "Terraform", "terraform: {backend: {}, variables: {}, observeOutputs: [], terragrunt: {}}"
	}
	if dir != "" {
		spec += fmt.Sprintf(", source: {path: %q, revision: %s}", dir, strings.Repeat("a", 40))
	}
	text := fmt.Appendf(nil, "apiVersion: %s\nkind: %s\nmetadata: {name: %s, uid: d1-%[3]s}\nspec: {%s}\n", resource.UnitAPI, kind, name, spec)
	u, err := resource.DecodeUnit(resource.UnitPath(name, document.YAML), text)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// A tree implements observed.Tree with the content of each file.
type tree map[string][]byte

func (t tree) Files(prefix string) (files []gitstate.File) {
	for _, path := range slices.Sorted(maps.Keys(t)) {
		if strings.HasPrefix(path, prefix) {
			files = append(files, gitstate.File{Path: path, Mode: 0o644, Blob: document.BlobID(t[path])})
		}
	}
	return files
}

func (t tree) ReadFile(path string) ([]byte, error) {
	if t[path] == nil {
		return nil, fs.ErrNotExist
	}
	return t[path], nil
}
