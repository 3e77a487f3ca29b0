package tgconfig

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Target names the Terragrunt unit that a Unit of gitopsctr deploys.
//
// A Terragrunt stack, which is unrelated to the Stack resource of gitopsctr, is a directory with a terragrunt.stack.hcl. Its units are
// not committed: "terragrunt stack generate" creates them, in directories such as .terragrunt-stack/vpc. A Unit deploys one of them.
type Target struct {
	// Source is source.path. Dir is the unit's directory, which is below Source if that is a stack, and otherwise equal to it.
	Source, Dir string
	// Env holds the environment variables that the configuration can read.
	Env map[string]string
}

// IsGenerated reports whether a stack generates the unit.
func (t Target) IsGenerated() bool { return t.Dir != t.Source }

// ReadTarget is Read or ReadGenerated, whichever fits the target.
func (r *Reader) ReadTarget(t Target) (*Unit, error) {
	if t.IsGenerated() {
		return r.ReadGenerated(t.Source, t.Dir, t.Env)
	}
	return r.Read(t.Dir, t.Env)
}

// PredictBinary returns the unit's setting terraform_binary, or "" if it is not set or cannot be evaluated statically.
func (t Target) PredictBinary(tree config.Tree) string {
	unit, err := NewReader(tree, &config.Reader{}).ReadTarget(t)
	if err != nil || strings.Contains(unit.Binary, config.Unknown) {
		return ""
	}
	return unit.Binary
}

// DecryptedFiles returns the files that the unit decrypts, and whether all their paths could be computed. It reads a generated unit twice,
// because only the generated copy shows a unit from another repository, and only the stack shows its values.
func (t Target) DecryptedFiles(tree config.Tree) (files []string, complete bool) {
	reader := NewReader(tree, &config.Reader{})
	complete = true
	for _, source := range slices.Compact([]string{t.Source, t.Dir}) {
		unit, err := reader.ReadTarget(Target{Source: source, Dir: t.Dir, Env: t.Env})
		if err != nil {
			continue // Terragrunt reports a configuration that cannot be read
		}
		files = append(files, unit.Decrypted...)
		complete = complete && !slices.Contains(unit.Unresolved, DecryptFunction)
	}
	return slices.Compact(slices.Sorted(slices.Values(files))), complete
}

// ProgramUses returns the places that may start a program in the files that Terragrunt reads for a target, and the directories of its local
// modules.
func (r *Reader) ProgramUses(t Target) (uses []driver.ProgramUse, modules []string) {
	unit, err := r.ReadTarget(t)
	if err != nil {
		return nil, nil // the run reports it
	}
	stack := path.Join(t.Source, StackFile)
	if unit.Module == "" {
		uses = append(uses, driver.ProgramUse{File: cmp.Or(unit.Config, stack), Cause: config.RemoteModule})
	}
	isOtherFile := func(name string) bool { return path.Ext(name) != ".hcl" }
	isData := func(name string) bool { return slices.Contains([]string{".json", ".yaml", ".yml"}, path.Ext(name)) }
	files := slices.Concat([]string{unit.Config, stack}, unit.Includes, slices.DeleteFunc(expand(r.base, unit.Files), isOtherFile),
		slices.DeleteFunc(expand(r.base, unit.Data), isData))
	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		uses = append(uses, config.TerragruntProgramUses(r.base, file)...)
	}
	return uses, unit.Modules
}

const unitPointer = "/terraform/terragrunt/unit"

// CheckSource checks that source.path, given as dir, is a Terragrunt stack if unit is set, and a Terragrunt unit otherwise. unit is the
// field terraform.terragrunt.unit. If complete is false, spec.prepare may still create files, so only the form of unit is checked.
func CheckSource(tree fs.FS, dir, unit string, complete bool) *driver.Error {
	_, err := fs.Stat(tree, path.Join(dir, StackFile))
	switch isStack := err == nil; {
	case unit != "" && (!fs.ValidPath(path.Clean(unit)) || path.Clean(unit) == "."):
		return driver.Invalid(unitPointer, fmt.Sprintf("%q is not below source.path", unit), "write a path such as "+StackDir+"/NAME")
	case !complete:
		return nil
	case unit == "" && IsUnit(tree, dir):
		return nil
	case unit != "" && isStack:
		return nil
	case unit != "":
		return driver.Invalid(unitPointer, dir+" has no "+StackFile, "set source.path to the directory of the stack")
	case isStack:
		return driver.Invalid("/terraform/terragrunt", dir+" is a Terragrunt stack", "name one of its units: unit: "+StackDir+"/NAME")
	}
	return driver.Invalid("/terraform/terragrunt", dir+" has no terragrunt.hcl", "set source.path to the directory of the Terragrunt unit")
}

// NotGenerated returns the error for a stack that does not generate the target's unit. units are the ones that it does generate.
func (t Target) NotGenerated(units []string) *driver.Error {
	inStack := func(dir string) string { return strings.TrimPrefix(dir, t.Source+"/") }
	hint := strings.Replace(config.Suggestion(inStack(t.Dir), units, inStack), "declares", "generates", 1)
	return driver.Invalid(unitPointer, fmt.Sprintf("%s generates no unit in %s%s", path.Join(t.Source, StackFile), inStack(t.Dir), hint),
		"correct the path; to destroy the unit, remove its Unit's document in the same commit as its block")
}

// IsUnit reports whether a directory has a Terragrunt configuration.
func IsUnit(tree fs.FS, dir string) bool {
	return slices.ContainsFunc([]string{ConfigFile, ConfigFile + ".json"}, func(name string) bool {
		info, err := fs.Stat(tree, filepath.ToSlash(filepath.Join(dir, name)))
		return err == nil && !info.IsDir()
	})
}
