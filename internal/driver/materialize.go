package driver

import (
	"context"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Rendering is a Unit whose payload is to be rendered, and the place to do it.
type Rendering struct {
	// Spec is the desired spec: complete, ordered, without references; spec.materialization is null.
	Spec *document.Node
	// SourceDir is an absolute, private directory with the tree of source.revision: the driver may write into it.
	SourceDir string
	// Env overrides the job's environment; it is empty for an untrusted source.
	Env Overrides
	// TempDir is an absolute, private directory, removed after the call.
	TempDir string
	// Log receives the transcript, line by line. Never nil.
	Log io.Writer
	// Proposed returns the Unit's payloads in the candidates that are under review. A driver whose output is not reproducible
	// reuses one of them if it could have rendered it itself. The payloads are untrusted, and reading them may fetch. Proposed
	// may be nil.
	Proposed func(ctx context.Context) ([]map[string][]byte, error)
	// Published returns the spec and the payload that this rendering is to replace on the desired branch. Both are nil for a new Unit.
	// Published itself is nil if the result is only inspected, and the driver then refuses no probable mistake.
	Published func() (spec *document.Node, files map[string][]byte)
	// HasPrecedent reports whether any environment has published a matching payload for a Unit of this kind that has the same local name or
	// source path. It may fetch, and may be nil.
	HasPrecedent func(ctx context.Context, matches func(spec *document.Node, files map[string][]byte) bool) (bool, error)
	// Untrusted is nil for trusted code.
	Untrusted *UntrustedSource
}

// A Payload holds the files of one Unit below materialized/<qualified name>/.
type Payload struct {
	// Files are the contents by slash-separated path; at least one.
	Files map[string][]byte
	// MediaType and Metadata are stored in spec.materialization.
	MediaType string
	Metadata  *document.Node
	// Warnings are reported by the run that renders the payload.
	Warnings []string
}

// Materializer returns the Materializer of a kind, or nil.
func (r Registry) Materializer(kind string) Materializer {
	m, _ := r[kind].(Materializer)
	return m
}

// An UntrustedSource marks code as untrusted, such as that of a pull request from a fork. No driver runs it and nothing is fetched for it.
type UntrustedSource struct{ Reason string }
