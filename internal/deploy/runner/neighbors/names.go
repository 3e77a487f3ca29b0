package neighbors

import (
	"bytes"
	"context"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// A NameSearch looks for the name of an object in a Unit whose objects are unknown.
type NameSearch struct{ Sources *checkout.Sources }

// MayReceive is driver.Neighbor.MayReceive for a Unit that is being rendered.
func (s NameSearch) MayReceive(ctx context.Context, u desired.Rendering, namespace, name string) bool {
	n := driver.Neighbor{Spec: u.Spec, Mentions: func(ctx context.Context, word string) bool { return s.mentions(ctx, u, word) }}
	return n.MayReceive(ctx, namespace, name)
}

// mentions reports whether a Unit's spec or files have a name as a whole word. Dots and hyphens belong to a word, so neither shop-web nor
// web.default.svc mentions web.
func (s NameSearch) mentions(ctx context.Context, u desired.Rendering, name string) bool {
	word := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(name) + `($|[^\w.-])`)
	if slices.ContainsFunc(u.Spec.Without("dependsOn").Texts(), word.MatchString) { // dependsOn names Units, and not objects
		return true
	}
	if u.Source == nil {
		return false
	}
	index, err := s.Sources.Index(ctx, u.Source.Revision)
	if err != nil {
		return true // files that cannot be read may have any name
	}
	return slices.ContainsFunc(s.filesOf(u, index), func(file string) bool {
		data, _ := index.FileSystem().ReadFile(file) // a submodule has no content
		return bytes.Contains(data, []byte(name)) && word.Match(data)
	})
}

// filesOf returns the files of a Unit's source and its external inputs, such as the bases of a kustomization, without documents.
func (s NameSearch) filesOf(u desired.Rendering, index *source.Index) (files []string) {
	inputs, _ := index.Select(u.Source) // a Unit whose source is missing has no files
	for _, input := range inputs {
		files = append(files, input.File.Path)
	}
	subject := driver.Subject{Environment: s.Sources.Environment, Spec: u.Spec, Tree: index.FileSystem()}
	for _, part := range s.Sources.Drivers.Analyze(u.Kind, subject).ExternalInputs() {
		for file := range index.Below(part.Path) {
			files = append(files, file.Path)
		}
	}
	return slices.DeleteFunc(files, s.Sources.IsDocument)
}
