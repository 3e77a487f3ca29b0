package validation

import (
	"fmt"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// readByTerraform tells whether terraform or tofu reads a file of a module's own directory by itself, or by its name decides on the
// tool or its providers.
func readByTerraform(name string) bool {
	switch name {
	case ".terraform.lock.hcl", ".terraform-version", ".opentofu-version", "terraform.tfvars", "terraform.tfvars.json":
		return true
	}
	for _, suffix := range []string{".tf", ".tf.json", ".tofu", ".tofu.json", ".auto.tfvars", ".auto.tfvars.json"} {
		if strings.HasSuffix(name, suffix) {
			return true
		}
	}
	return false
}

// unhashed warns of files that a Terraform run reads and that the Unit's inputs leave out: a change of them would run nothing.
func (v *validation) unhashed(files *source.Index, u *resource.AuthoredUnit, s *resource.Source) {
	if u.Kind != "Terraform" || s.Inputs == nil {
		return
	}
	selected, err := files.Select(s)
	if err != nil {
		return // reported by sources
	}
	covered := map[string]bool{}
	for _, in := range selected {
		covered[path.Clean(in.Path)] = true
	}
	present, err := files.Glob(s.Path, "*")
	if err != nil {
		return
	}
	var left []string
	for _, m := range present {
		if m.File.Mode != source.ModeDir && readByTerraform(m.Path) && !covered[path.Clean(m.Path)] {
			left = append(left, m.Path)
		}
	}
	if len(left) == 0 {
		return
	}
	line, column := u.Spec.Locate("/source/inputs")
	v.warn(&document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec/source/inputs",
		Message: fmt.Sprintf("terraform reads %s in %s, but source.inputs excludes it, so changes are not deployed",
			wording.Some(left, 5), s.Path),
		Fix: "add it to the inputs, or remove source.inputs to include all files"})
}
