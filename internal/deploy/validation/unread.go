package validation

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// checkUnread warns about documents below dir that no run reads, such as a Unit next to environment.yaml.
func (v *validation) checkUnread(dir string, environments []string) {
	read := map[string]bool{}
	for _, name := range environments {
		for _, collection := range v.project.Collections(name) {
			read[collection] = true
		}
	}
	eachLikelyDocument(v.tree, dir, read, func(file, kind string) {
		if v.decoded[file] == nil && !v.layout.isConfiguration(file, kind, environments) {
			v.problems.warn(&document.Error{File: file, Line: 1, Column: 1,
				Message: "looks like a document of kind " + kind + ", and is not read here", Fix: v.layout.placementFix(file, kind, environments)})
		}
	})
}

// warnNoEnvironment warns about a project without environments, and points to a misplaced one.
func (v *validation) warnNoEnvironment() {
	fix := "create one: gitopsctr create environment NAME"
	eachLikelyDocument(v.tree, ".", nil, func(file, kind string) {
		if stem, _ := authored.Stem(file); kind == "Environment" && stem == "environment" {
			fix = "there is one in " + path.Dir(path.Dir(file)) + ": correct the path, or move it"
		}
	})
	line, column := v.project.Document.Locate("/spec/environmentsPath")
	v.problems.warn(&document.Error{File: v.project.File, Line: line, Column: column, Pointer: "/spec/environmentsPath",
		Message: "there is no environment in " + v.project.EnvironmentsPath, Fix: fix})
}
