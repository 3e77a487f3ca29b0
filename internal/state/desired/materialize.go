package desired

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Materializer renders the files that are published with a Unit. It has no side effects.
type Materializer interface {
	// Materializes reports whether Units of a kind can be rendered.
	Materializes(kind string) bool
	// Materialize renders one Unit. A *document.Error with a Pointer below the document is placed in its file.
	Materialize(ctx context.Context, r Rendering) (Payload, error)
}

// A Rendering is a request for a Unit's payload.
type Rendering struct {
	// Unit is the qualified name.
	Unit, Kind string
	// Spec is the desired spec, resolved and complete, spec.materialization null.
	Spec *document.Node
	// Source is the Unit's pinned source, whose revision may differ from the run's.
	Source *resource.Source
	// Proposed may be nil.
	Proposed ProposedPayloads
	// Published returns the Unit's current spec and payload, or nil if it has no payload.
	Published func() (spec *document.Node, files map[string][]byte)
	// HasPrecedent reports whether any environment has published a matching payload for the same application. It may be nil.
	HasPrecedent func(ctx context.Context, matches func(spec *document.Node, files map[string][]byte) bool) (bool, error)
}

// ProposedPayloads returns the files of a Unit's payload in each candidate under review.
type ProposedPayloads func(ctx context.Context, unit string) ([]map[string][]byte, error)

// notRendered is the reason to store for a Unit whose rendering failed. The error itself may vary or quote the source.
const notRendered = "its manifests cannot be rendered"

// A Payload holds the rendered files of a Unit and their metadata.
type Payload struct {
	// Files are the contents by path below materialized/<qualified name>/; at least one. All are published with mode 100644.
	Files map[string][]byte
	// MediaType and Metadata become fields of spec.materialization.
	MediaType string
	Metadata  *document.Node
}

func (in *Input) materializes(kind string) bool {
	return in.Materializer != nil && in.Materializer.Materializes(kind)
}

// NotRendered returns the error for a kind that has no renderer.
func NotRendered(file, kind string) *document.Error {
	return &document.Error{File: file, Pointer: "/kind", Message: "this version of gitopsctr does not render " + kind + " Units",
		Fix: "leave the Unit out of the documents of this apply"}
}

// materialization renders a Unit's payload, adds it to the outcome and returns spec.materialization. It returns nil for a kind
// without payloads. There are three special cases:
//   - A Unit whose spec is otherwise unchanged keeps its payload, even if the renderer has a new version.
//   - A Unit that replaces another resource (in.blocked) is rendered only as a check. A failure is an error, so that nothing is
//     destroyed for a replacement that cannot be rendered.
//   - If any other Unit cannot be rendered, the failure goes to in.refused. The Unit waits, and the build continues.
func (r *resolver) materialization(ctx context.Context, in *unitInput, spec, inputs *document.Node) (*document.Node, error) {
	kind, _ := resource.UnitKindOf(in.doc.Kind())
	if !kind.Materializes() {
		return nil, nil
	}
	if current := r.State.Unit(in.name); current != nil && in.blocked == "" && current.HasPayload() {
		payload := current.Materialization()
		same, err := resource.BuildDesiredSpec(kind.Kind, spec, in.source, inputs, payload)
		if err != nil {
			return nil, in.typeError(err)
		}
		if document.Equal(same, current.Spec) {
			in.out.keepPayload(r.State)
			return payload, nil
		}
	}
	if !r.materializes(kind.Kind) {
		return nil, in.locate(NotRendered(in.doc.File, kind.Kind))
	}
	desired, err := resource.BuildDesiredSpec(kind.Kind, spec, in.source, inputs, nil)
	if err != nil {
		return nil, in.typeError(err)
	}
	payload, err := r.Materializer.Materialize(ctx, Rendering{Unit: in.name, Kind: kind.Kind, Spec: desired, Source: in.source,
		Proposed: r.Predictions.Payloads, Published: publishedPayload(r.State, in.name)})
	if err != nil && ctx.Err() == nil && in.blocked == "" {
		if errors.As(err, new(*document.Error)) {
			err = in.doc.Placed(in.locate(err))
		}
		in.refused = err
		in.refusedReason = notRendered
		return nil, nil
	}
	if err != nil {
		return nil, in.locate(err)
	}
	if in.blocked != "" {
		return nil, nil
	}
	return in.writePayload(payload)
}

// publishedPayload implements Rendering.Published.
func publishedPayload(state *observed.State, name string) func() (*document.Node, map[string][]byte) {
	return func() (*document.Node, map[string][]byte) {
		current := state.Unit(name)
		if current == nil || !current.HasPayload() {
			return nil, nil
		}
		files, _ := state.Payload(name) // the Unit's status reports a damaged one
		return current.Spec, files
	}
}

// writePayload puts the payload's files into the outcome and returns spec.materialization.
func (in *unitInput) writePayload(payload Payload) (*document.Node, error) {
	if len(payload.Files) == 0 {
		return nil, fmt.Errorf("Unit %s: its %s driver rendered no files", in.name, in.doc.Kind())
	}
	var files []resource.InputFile
	for _, path := range slices.Sorted(maps.Keys(payload.Files)) {
		if !fs.ValidPath(path) || path == "." {
			return nil, fmt.Errorf("Unit %s: its %s driver rendered a file at %q, which is not a path inside the payload",
				in.name, in.doc.Kind(), path)
		}
		content := payload.Files[path]
		if content == nil {
			content = []byte{} // nil means a carried file
		}
		in.out.put(resource.MaterializedPath+"/"+in.name+"/"+path, newFile(content))
		files = append(files, resource.InputFile{Path: path, Mode: "100644", SHA256: document.SHA256Hex(content)})
	}
	return document.NewMap(
		document.NewField("digest", document.NewString(resource.MaterializationDigest(files))),
		document.NewField("mediaType", document.NewString(payload.MediaType)),
		document.NewField("metadata", payload.Metadata)), nil
}
