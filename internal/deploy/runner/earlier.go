package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// earlierBuild are the artifacts of a Unit's last Receipt when the document that it is about built the same from the same files: then
// only where they go has changed. What cannot be read counts as another build.
func (w *Session) earlierBuild(ctx context.Context, t Task) map[string]*document.Node {
	now := t.Unit.Source()
	if t.Earlier == nil || t.Receipt == nil || t.Rebuild || now == nil {
		return nil
	}
	prior := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name)
	if prior == nil || prior.Kind != t.Unit.Kind {
		return nil
	}
	for _, field := range []string{"build", "env", "secretEnv"} {
		if !document.Equal(prior.Spec.Get(field), t.Unit.Spec.Get(field)) {
			return nil
		}
	}
	before := prior.Source()
	if before == nil {
		return nil
	}
	old, err := w.inputs(ctx, before)
	if err != nil {
		return nil
	}
	files, err := w.inputs(ctx, now)
	if err != nil || !slices.Equal(old, files) {
		return nil
	}
	besideThen, err := w.beside(ctx, prior)
	if err != nil {
		return nil
	}
	if besideNow, err := w.beside(ctx, t.Unit.Unit); err != nil || besideNow != besideThen {
		return nil
	}
	return t.Earlier
}

// beside is driver.Unit.ExternalInputs of a desired Unit.
func (w *Session) beside(ctx context.Context, u *resource.Unit) (string, error) {
	index, err := w.checkouts.Index(ctx, u.Source().Revision)
	if err != nil {
		return "", err
	}
	subject := driver.Subject{Environment: w.scope.Environment, Run: w.scope.Environment, Spec: u.Spec, Tree: index.FileSystem()}
	parts := w.executor.Drivers.Analyze(u.Kind, subject).ExternalInputs()
	if src := u.Source(); src.Inputs == nil && index.IsLink(src.Path) { // the input hash covers only the link's text
		parts = append(parts, driver.Part{Path: src.Path})
	}
	if len(parts) == 0 {
		return "", nil
	}
	var ids strings.Builder
	for _, part := range parts {
		_, _ = fmt.Fprintf(&ids, "%s %s\n", part.Path, index.ID(part.Path)) // never fails
	}
	return document.SHA256Hex([]byte(ids.String())), nil
}

// An inputFile is one file of a Unit's inputs, by the id of its content.
type inputFile struct {
	path, blob string
	mode       uint32
}

func (w *Session) inputs(ctx context.Context, src *resource.Source) ([]inputFile, error) {
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return nil, err
	}
	selected, err := index.Select(src)
	if err != nil {
		return nil, err
	}
	files := make([]inputFile, len(selected))
	for i, in := range selected {
		files[i] = inputFile{path: in.File.Path, blob: in.File.Blob, mode: in.File.Mode}
	}
	return files, nil
}
