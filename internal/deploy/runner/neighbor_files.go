package runner

import (
	"bytes"
	"context"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A nameSearch looks for the name of an object in a Unit whose objects are unknown.
type nameSearch struct {
	sources     *checkout.Sources
	drivers     driver.Registry
	environment string
}

// mentions implements driver.Neighbor.Mentions.
func (a neighbors) mentions(ctx context.Context, u *observed.Unit, name string) bool {
	search := nameSearch{sources: a.session.checkouts, drivers: a.session.executor.Drivers, environment: a.session.scope.Environment}
	return search.mentions(ctx, desired.Rendering{Kind: u.Kind, Spec: u.Spec, Source: u.Source()}, name)
}

// Mentions implements desired.Input.Mentions.
func (r *Renderer) Mentions(ctx context.Context, u desired.Rendering, name string) bool {
	return nameSearch{sources: r.sources, drivers: r.executor.Drivers, environment: r.environment}.mentions(ctx, u, name)
}

// mentions reports whether a Unit's spec or files have a name as a whole word. Dots and hyphens belong to a word, so neither shop-web nor
// web.default.svc mentions web.
func (s nameSearch) mentions(ctx context.Context, u desired.Rendering, name string) bool {
	word := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(name) + `($|[^\w.-])`)
	if slices.ContainsFunc(u.Spec.Without("dependsOn").Texts(), word.MatchString) { // dependsOn names Units, and not objects
		return true
	}
	if u.Source == nil {
		return false
	}
	index, err := s.sources.Index(ctx, u.Source.Revision)
	if err != nil {
		return true // files that cannot be read may have any name
	}
	return slices.ContainsFunc(s.filesOf(u, index), func(file string) bool {
		data, _ := index.FileSystem().ReadFile(file) // a submodule has no content
		return bytes.Contains(data, []byte(name)) && word.Match(data)
	})
}

// filesOf returns the files of a Unit's source and its external inputs, such as the bases of a kustomization, without documents.
func (s nameSearch) filesOf(u desired.Rendering, index *source.Index) (files []string) {
	inputs, _ := index.Select(u.Source) // a Unit whose source is missing has no files
	for _, input := range inputs {
		files = append(files, input.File.Path)
	}
	subject := driver.Subject{Environment: s.environment, Spec: u.Spec, Tree: index.FileSystem()}
	for _, part := range s.drivers.Analyze(u.Kind, subject).ExternalInputs() {
		for file := range index.Below(part.Path) {
			files = append(files, file.Path)
		}
	}
	return slices.DeleteFunc(files, s.sources.IsDocument)
}
