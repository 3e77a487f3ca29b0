package desired

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// unitInput is the working state of one document during a build.
type unitInput struct {
	doc    *Declaration
	name   string
	source *resource.Source
	moved  bool   // the source revision had to be refreshed without a change of inputs
	hash   string // the input hash, once computed
	stage  stage
	waits  []*expression.Unavailable
	// blocked is the reason why another resource of this name must be deleted first.
	blocked string
	// ahead are the waits that a blocked Unit will have once it is unblocked.
	ahead []*expression.Unavailable
	next  *document.Node // its spec at that point, or nil if it will wait
	// assumed and draft are copied to the Decision.
	assumed   []*expression.Unavailable
	draft     *document.Node
	fallbacks []*expression.Reference
	causes    []string
	// refused becomes Decision.Err, and refusedBy the stored reason.
	refused   error
	refusedBy string
	err       error // the result of resolve
}

type stage uint8

const (
	pending stage = iota
	resolving
	done
)

// prepare checks whether the Unit is blocked, and resolves its source (docs/spec/b-apply-references.md, section 4).
func (b *builder) prepare(ctx context.Context, in *unitInput) error {
	current := b.State.Unit(in.name)
	if err := b.checkBlocked(in, current); err != nil {
		return err
	}
	if in.blocked != "" || current == nil {
		if err := b.checkCreatable(in, current); err != nil {
			return err
		}
		current = nil // the replacement is a new resource
	}
	if in.doc.Unit == nil {
		return nil
	}
	if current != nil && slices.Contains(b.Frozen, in.name) {
		in.source = current.Source()
		return nil
	}
	return b.resolveSource(ctx, in, current)
}

// resolveSource computes the input hash and chooses the pinned revision (docs/spec/b-apply-references.md, section 3.4).
func (b *builder) resolveSource(ctx context.Context, in *unitInput, current *observed.Unit) error {
	authored := in.doc.Unit.Source()
	if authored == nil {
		return nil
	}
	revision := b.SourceRevision
	if authored.Revision != "" {
		revision = authored.Revision
	}
	if revision == "" {
		return in.errorAt("/spec/source", "the Unit has a source, but no source revision is given to pin it to",
			"give --source-revision, for example HEAD")
	}
	hash, err := b.inputHash(ctx, in)
	if err != nil {
		return err
	}
	kind, _ := resource.UnitKindOf(in.doc.Unit.Kind)
	in.source = new(*authored)
	in.source.Revision, in.source.DriverVersion, in.source.InputHash = revision, int64(kind.DriverVersion), hash
	if current == nil || current.Source() == nil || current.Source().Revision == "" {
		return nil
	}
	prior := current.Source()
	if prior.InputHash != hash {
		in.causes = append(in.causes, "source inputs changed")
		return nil
	}
	if authored.Revision != "" { // the Units of a Stack follow their template's revision
		if prior.Revision != revision {
			in.causes = append(in.causes, "source revision refreshed")
		}
		return nil
	}
	usable, err := b.Usable(ctx, prior.Revision)
	if err != nil {
		return fmt.Errorf("Unit %s: is its source revision %s still in the history: %w", in.name, prior.Revision, err)
	}
	if usable {
		return b.keepRevision(ctx, in, prior.Revision)
	}
	policy := b.Project.SourceRevisionPolicy
	action := policy.DuringApply
	if b.DryPlan {
		action = policy.DuringPlan
	}
	if action == resource.Refuse {
		return &SourceUnavailableError{Unit: in.name, Revision: prior.Revision, Plan: b.DryPlan}
	}
	in.moved = true
	in.causes = append(in.causes, "source revision refreshed")
	return nil
}

// keepRevision keeps the pinned revision unless external inputs, such as local modules above source.path, have changed. The input hash
// does not cover them, so only a new revision redeploys the Unit.
func (b *builder) keepRevision(ctx context.Context, in *unitInput, revision string) error {
	var changed []string
	if b.ExternalInputs != nil && revision != b.SourceRevision {
		var err error
		if changed, err = b.ExternalInputs(ctx, in.doc, revision); err != nil {
			return fmt.Errorf("Unit %s: compare its external inputs with revision %s: %w", in.name, revision, err)
		}
	}
	if len(changed) == 0 {
		in.source.Revision = revision
		return nil
	}
	for _, part := range changed {
		in.causes = append(in.causes, part+" changed")
	}
	return nil
}

// producer returns a Unit as references see it. A declared Unit is resolved on demand, and the Units of a cycle wait.
func (b *builder) producer(name string) (*resource.Unit, string, bool) {
	in := b.inputs[name]
	if in == nil {
		u := b.State.Unit(name)
		if u == nil || u.Metadata.Deletion != nil {
			return nil, "", false
		}
		return u.Unit, u.Blob, true
	}
	// Build reports the producer's error. To its consumers it is just unavailable.
	if err := b.resolve(in); err != nil {
		return nil, "", false
	}
	u := b.candidate.units[name]
	if u == nil {
		return nil, "", false
	}
	return u.Unit, u.blob, true
}

// resolve resolves a Unit at most once, and writes its document unless it waits.
func (b *builder) resolve(in *unitInput) error {
	if in.stage == pending {
		in.stage = resolving
		in.err = b.resolveOnce(in)
		in.stage = done
	}
	return in.err
}

func (b *builder) resolveOnce(in *unitInput) error {
	if in.doc.Unit == nil {
		return b.writeCanonical(in)
	}
	evidence := b.lookup
	if in.doc.Environment != nil {
		own := *b.lookup
		own.Env, evidence = in.doc.Environment, &own
	}
	present := unitLookup{Evidence: evidence, promotion: b.promotionOf(in.doc), kind: in.doc.Kind(), imports: in.doc.Imports,
		known: func(unit string) bool { return b.inputs[unit] != nil || b.State.Unit(unit) != nil }}
	var lookup expression.Lookup = present
	if b.Planned != nil {
		lookup = substituting{Lookup: present, receipt: b.Planned}
	}
	if err := b.fill(in, lookup); err != nil || b.Assumed == nil || len(in.waits) == 0 || in.blocked != "" {
		return err
	}
	b.assume(in, assuming{lookup, b.Assumed})
	return nil
}

// fill resolves the references of one Unit with a lookup.
func (b *builder) fill(in *unitInput, lookup expression.Lookup) error {
	resolved := map[string]*document.Node{}
	var inputs expression.Inputs
	for _, template := range in.doc.Unit.Templates() {
		result, err := expression.Resolve(template.Pointer, in.name, template.Node, lookup, b.Dry)
		if err != nil {
			if len(in.waits) > 0 {
				break
			}
			return in.locate(err)
		}
		in.waits = append(in.waits, result.Waits...)
		in.fallbacks = append(in.fallbacks, result.Fallbacks...)
		in.assumed = append(in.assumed, result.Assumed...)
		inputs.Merge(result.Inputs)
		if result.Value != nil {
			resolved[template.Pointer] = result.Value
		}
	}
	in.waits = append(in.waits, b.dependencyWaits(in)...)
	if in.blocked != "" {
		in.ahead, in.waits = in.waits, nil
	}
	if len(in.waits)+len(in.ahead) > 0 {
		return nil
	}
	spec := in.doc.Unit.Substitute(resolved)
	if in.refuse(spec) {
		return nil
	}
	read := inputs.Node()
	materialization, err := b.materialization(in, spec, read)
	if err != nil || in.refused != nil {
		return err
	}
	desired, err := resource.BuildDesiredSpec(in.doc.Unit.Kind, spec, in.source, read, materialization)
	if err != nil {
		return in.typeError(err)
	}
	return b.write(in, desired)
}

// write adds a Unit's document to the candidate. An equal document keeps its bytes. A blocked Unit is only validated.
func (b *builder) write(in *unitInput, spec *document.Node) error {
	current := b.State.Unit(in.name)
	metadata, err := b.metadata(in, current)
	if err != nil {
		return err
	}
	path := resource.UnitPath(in.name, b.Project.WriteFormat)
	if in.blocked == "" && current != nil && current.Path == path && current.Says(in.doc.Kind(), metadata, spec) {
		b.candidate.setFor(in.name, path, File{Blob: current.Blob})
		b.candidate.units[in.name] = &candidateUnit{Unit: current.Unit, blob: current.Blob}
		return nil
	}
	u, err := resource.NewUnit(in.doc.Kind(), metadata, spec)
	if err != nil {
		return in.locate(err)
	}
	if in.blocked != "" {
		in.next = spec
		return nil
	}
	data, err := u.Encode(b.Project.WriteFormat)
	if err != nil {
		return fmt.Errorf("Unit %s: %w", in.name, err)
	}
	b.candidate.setFor(in.name, path, written(data))
	b.candidate.units[in.name] = &candidateUnit{Unit: u, blob: b.candidate.Files[path].Blob}
	in.causes = causes(in.causes, current, spec)
	return nil
}

// metadata returns the current identity of a Unit, or a new one (docs/spec/b-apply-references.md, section 7). A Stack's Units have no
// partition label.
func (b *builder) metadata(in *unitInput, current *observed.Unit) (resource.Metadata, error) {
	if current != nil {
		m := current.Metadata
		if in.doc.Owner != nil || b.Partition == "" || m.Partition() == b.Partition {
			return m, nil
		}
		if m.Partition() != "" {
			return m, in.errorAt("/metadata/name",
				fmt.Sprintf("Unit %q belongs to partition %q, not %q", in.name, m.Partition(), b.Partition),
				"apply it with its own partition, or delete it there first")
		}
		return m.WithLabel(resource.PartitionLabel, b.Partition), nil
	}
	m := resource.Metadata{Name: in.doc.LocalName(), Owner: in.doc.Owner}
	if o := in.doc.Owner; o != nil {
		m.UID = resource.OwnedUID(m.Name, o.Name, o.UID)
		return m, nil
	}
	if in.doc.Unit == nil {
		m.UID = resource.DocumentUID(in.doc.Node)
	} else {
		m.UID = resource.UnitProvenance{Kind: in.doc.Kind(), Name: m.Name, Source: in.source, SourceRevision: b.SourceRevision,
			FinalizedUIDs: b.State.Desired.FinalizedUIDs(in.doc.Kind(), in.name)}.UID()
	}
	if b.Partition != "" {
		m = m.WithLabel(resource.PartitionLabel, b.Partition)
	}
	return m, nil
}

func (b *builder) writeCanonical(in *unitInput) error {
	u := in.doc.Canonical
	for _, forbidden := range []struct {
		present bool
		what    string
	}{{u.Metadata.Owner != nil, "an owner reference"}, {u.Metadata.Deletion != nil, "a deletion mark"},
		{!u.Spec.Get("materialization").IsNull(), "spec.materialization"}} {
		if forbidden.present {
			return in.errorAt("", "a desired Unit given as input must not carry "+forbidden.what, "remove it")
		}
	}
	return b.write(in, u.Spec)
}

// errorAt returns an error at a pointer of the Unit's document.
func (in *unitInput) errorAt(pointer, message, fix string) error {
	e := &document.Error{File: in.doc.File, Pointer: pointer, Message: message, Fix: fix}
	e.Line, e.Column = in.doc.position(pointer)
	return e
}

// locate adds the file and, if it is missing, the line to an error.
func (in *unitInput) locate(err error) error {
	var e *document.Error
	if !errors.As(err, &e) {
		return fmt.Errorf("Unit %s: %w", in.name, err)
	}
	placed := *e
	placed.File = in.doc.File
	if placed.Line == 0 {
		placed.Line, placed.Column = in.doc.position(placed.Pointer)
	}
	return &placed
}
