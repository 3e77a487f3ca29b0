package runner

import (
	"bytes"
	"context"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// mentions implements driver.Neighbor.Mentions. Dots and hyphens belong to a word, so neither shop-web nor web.default.svc mentions web.
func (a neighbors) mentions(ctx context.Context, u *observed.Unit, name string) bool {
	word := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(name) + `($|[^\w.-])`)
	if slices.ContainsFunc(u.Spec.Without("dependsOn").Texts(), word.MatchString) { // dependsOn names Units, and not objects
		return true
	}
	if u.Source() == nil {
		return false
	}
	index, err := a.session.checkouts.Index(ctx, u.Source().Revision)
	if err != nil {
		return true // files that cannot be read may have any name
	}
	return slices.ContainsFunc(a.filesOf(u, index), func(file string) bool {
		data, _ := index.FileSystem().ReadFile(file) // a submodule has no content
		return bytes.Contains(data, []byte(name)) && word.Match(data)
	})
}

// filesOf returns the files of a Unit's source and its external inputs, such as the bases of a kustomization, without documents.
func (a neighbors) filesOf(u *observed.Unit, index *source.Index) (files []string) {
	inputs, _ := index.Select(u.Source()) // a Unit whose source is missing has no files
	for _, input := range inputs {
		files = append(files, input.File.Path)
	}
	subject := driver.Subject{Environment: a.session.scope.Environment, Spec: u.Spec, Tree: index.FileSystem()}
	for _, part := range a.session.executor.Drivers.Analyze(u.Kind, subject).ExternalInputs() {
		for file := range index.Below(part.Path) {
			files = append(files, file.Path)
		}
	}
	return slices.DeleteFunc(files, a.session.checkouts.IsDocument)
}
