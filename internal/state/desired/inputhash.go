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

// inputHash hashes the authored spec, with its references in normal form, and the input files (chapter B, 3.2 and 3.3). A
// Unit without source has none.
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
		return "", in.sourceFault(err)
	}
	files, err := b.Hasher.Hash(ctx, tree, selected)
	if err != nil {
		return "", in.sourceFault(err)
	}
	kind, _ := resource.UnitKindOf(in.doc.Unit.Kind)
	in.hash = resource.InputHash(kind, normal, inputFiles(files))
	return in.hash, nil
}

// sourceOf is the tree that a source's files are in: the one of the revision that it names, or that of the run.
func (b *builder) sourceOf(ctx context.Context, authored *resource.Source) (*source.Index, error) {
	switch {
	case authored.Revision == "":
		return b.Source, nil
	case b.Sources == nil:
		return nil, fmt.Errorf("its source revision %s cannot be read: this run knows no revision but its own", authored.Revision)
	}
	return b.Sources(ctx, authored.Revision)
}

// hashInputs hashes the inputs of all documents on all CPUs and keeps the hashes; faults show when the Unit's own turn comes.
func (b *builder) hashInputs(ctx context.Context) {
	parallel.Each(len(b.order), func(i int) {
		in := b.inputs[b.order[i]]
		if in.doc.Unit != nil && (b.SourceRevision != "" || in.doc.SourceRevision() != "") {
			_, _ = b.inputHash(ctx, in) // told by prepare
		}
	})
}

func (in *unitInput) sourceFault(err error) error {
	var e *source.InputError
	if errors.As(err, &e) {
		return in.fault("/spec"+e.Pointer(), e.Error(), "")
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
