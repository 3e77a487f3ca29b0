package desired

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// inputHash hashes the normalized spec and the input files (docs/spec/b-apply-references.md, section 3.3). It is empty without a
// source.
func (b *builder) inputHash(ctx context.Context, in *unitInput) (string, error) {
	authored := in.doc.Unit.Source()
	if authored == nil || in.hash != "" {
		return in.hash, nil
	}
	tree, err := b.sourceOf(ctx, authored)
	if err != nil {
		return "", fmt.Errorf("Unit %s: %w", in.name, err)
	}
	normal, err := in.doc.hashed().Normal(expression.Normal)
	if err != nil {
		return "", in.locate(err)
	}
	selected, err := tree.Select(authored)
	if err != nil {
		return "", in.sourceError(err)
	}
	files, err := b.Hasher.Hash(ctx, tree, selected)
	if err != nil {
		return "", in.sourceError(err)
	}
	kind, _ := resource.UnitKindOf(in.doc.Unit.Kind)
	in.hash = resource.InputHash(kind, normal, inputFiles(files))
	return in.hash, nil
}

// sourceOf returns the tree of a source's own revision, or else the run's.
func (b *builder) sourceOf(ctx context.Context, authored *resource.Source) (*source.Index, error) {
	switch {
	case authored.Revision == "":
		return b.Source, nil
	case b.Sources == nil:
		return nil, fmt.Errorf("its source revision %s cannot be read: this run knows no revision but its own", authored.Revision)
	}
	return b.Sources(ctx, authored.Revision)
}

// hashInputs hashes the inputs of all documents concurrently.
func (b *builder) hashInputs(ctx context.Context) {
	parallel.Each(len(b.order), func(i int) {
		in := b.inputs[b.order[i]]
		if in.doc.Unit != nil && (b.SourceRevision != "" || in.doc.SourceRevision() != "") {
			_, _ = b.inputHash(ctx, in) // prepare reports the error
		}
	})
}

func (in *unitInput) sourceError(err error) error {
	var e *source.InputError
	if errors.As(err, &e) {
		return in.errorAt("/spec"+e.Pointer(), e.Error(), "")
	}
	return fmt.Errorf("Unit %s: %w", in.name, err)
}

// inputFiles turns the hashed files into the entries of the input hash.
func inputFiles(files []source.InputFile) []resource.InputFile {
	out := make([]resource.InputFile, len(files))
	for i, f := range files {
		out[i] = resource.InputFile{Path: f.Path, Mode: f.Mode, SHA256: f.SHA256}
	}
	return out
}
