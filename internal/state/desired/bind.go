package desired

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A binder is the step of Resolve that writes the projected Stacks, after their Units have been resolved.
//
// It fills in each Stack's active projection, which has a binding for every published Unit. A binding names the Unit's document by
// its digest, and the structural projection (the expanded template) that the document was built from. A bound Unit may depend only
// on bound Units, so the binder may have to take a resolved Unit out of the candidate again.
type binder struct {
	*Input
	candidate *Candidate
	units     outcomes
	roots     observed.RootIndex // the current Stacks and StackTemplates
	replaced  int                // counts the outcomes that omit and retain have replaced
}

// bind adds the projection to a candidate. It replaces the outcomes of Units that cannot be bound yet.
func bind(in *Input, c *Candidate, units outcomes) error {
	if in.Projection == nil {
		return nil
	}
	roots, err := in.State.Roots.All()
	if err != nil {
		return err
	}
	b := &binder{Input: in, candidate: c, units: units, roots: roots}
	for path, f := range b.Projection.files {
		b.writeRoot(path, f)
	}
	for _, s := range b.Projection.stacks {
		if err := b.bindStack(s); err != nil {
			return err
		}
	}
	return nil
}

// writeRoot writes a Stack or StackTemplate, and removes copies in other formats.
func (b *binder) writeRoot(path string, f File) {
	if stem, dotted := strings.CutSuffix(path, path[strings.LastIndexByte(path, '.'):]); dotted && !isControl(path) {
		for _, other := range resource.Representations(stem) {
			if other != path {
				b.candidate.Remove(other)
			}
		}
	}
	b.candidate.Put(path, f)
}

// A cachedStack is the document that an earlier build wrote for a Stack. It is valid while the Stack's bindingKey equals key.
type cachedStack struct {
	key, path string
	file      File
}

// bindingKey identifies the parts of the candidate that determine a Stack's document.
func (b *binder) bindingKey(s *projectedStack) string {
	name := s.resource.Metadata.Name
	var key strings.Builder
	if was := b.roots.Stack(name); was != nil {
		key.WriteString(was.Path + " " + was.Blob)
	}
	for _, u := range s.declared {
		key.WriteByte('\n')
		if unit := b.units[name+"/"+u.Name].unit; unit != nil {
			key.WriteString(unit.blob)
		}
		if b.units[name+"/"+u.Name].block != "" {
			key.WriteString(" waits")
		}
	}
	for _, local := range s.leftOver {
		if unit := b.units[name+"/"+local].unit; unit != nil {
			key.WriteString("\n" + unit.blob)
		}
	}
	return key.String()
}

// bindStack writes one Stack. It reuses the document of an earlier build if nothing that determines it has changed.
func (b *binder) bindStack(s *projectedStack) error {
	key := b.bindingKey(s)
	if s.cached.path != "" && s.cached.key == key {
		b.writeRoot(s.cached.path, s.cached.file)
		return nil
	}
	before := b.replaced
	if err := b.bindUnits(s); err != nil {
		return err
	}
	// A cache hit skips bindUnits, so the document is cached only if bindUnits had no effect on the Units' outcomes.
	if b.replaced == before {
		path := rootPath(resource.StacksPath, s.resource.Metadata.Name, b.Project.WriteFormat)
		s.cached = cachedStack{key, path, b.candidate.Files[path]}
	}
	return nil
}

// bindUnits binds each Unit of a Stack and writes the Stack. A resolved Unit gets a new binding. A Unit that waits or is outside the
// request keeps its previous one. A new Unit is omitted while one of its dependencies has no binding.
func (b *binder) bindUnits(s *projectedStack) error {
	name := s.resource.Metadata.Name
	structural := s.resource.StructuralProjection()
	var previous *document.Node
	if was := b.roots.Stack(name); was != nil {
		previous = was.ActiveProjection()
	}
	previous = b.withMovedUnits(s, previous)
	var bindings []document.Field
	firstWaiting := ""
	for _, u := range s.declared {
		qualified := name + "/" + u.Name
		old := previous.Get("units").Get(u.Name)
		if b.Projection.Retains(qualified) {
			if old != nil {
				bindings = append(bindings, document.NewField(u.Name, b.retainedBinding(qualified, structural, old)))
			}
			continue
		}
		b.awaitNewDependencies(s, u, previous.Get("units"))
		if b.units[qualified].block != "" {
			if firstWaiting == "" {
				firstWaiting = qualified
			}
			if old == nil {
				continue
			}
			if sameDependencies(old, u) {
				old = b.stagedBinding(qualified, structural, u, old)
			} else if !keepsOrder(old, u, s.declared) {
				return b.avoidDeadlock(s, u.Name, firstWaiting, previous)
			}
			bindings = append(bindings, document.NewField(u.Name, old))
			continue
		}
		unit := b.units[qualified].unit
		if unit == nil {
			return fmt.Errorf("Stack %s: its Unit %s has neither a document nor a reason to wait", name, u.Name)
		}
		bindings = append(bindings, document.NewField(u.Name, stack.Binding(structural, u, unit.Unit)))
	}
	for _, local := range s.leftOver {
		digest := document.NewString(b.boundUnit(name + "/" + local).BindingDigest())
		bindings = append(bindings, document.NewField(local, previous.Path("units", local).With("desiredDigest", digest)))
	}
	rest, dropped := stack.DropUnbound(bindings)
	for _, unit := range dropped {
		if previous.Get("units").Has(unit) {
			return b.avoidDeadlock(s, unit, firstWaiting, previous)
		}
		b.omit(name+"/"+unit, firstWaiting)
	}
	return b.writeStack(s, stack.Active(structural, rest))
}

// retainedBinding returns the binding of a Unit outside the request, which is its old binding with two corrections. The digest is
// that of the Unit's document in the candidate, because a frozen Unit may have taken new values from its producers. And a Unit in
// Projection.staysBound is bound to the new structural projection.
func (b *binder) retainedBinding(name string, structural, old *document.Node) *document.Node {
	if b.Projection.staysBound[name] {
		old = stack.WithProvenance(old, stack.Active(structural, nil))
	}
	return old.With("desiredDigest", document.NewString(b.boundUnit(name).BindingDigest()))
}

// boundUnit returns the document of a resolved or retained Unit, and nil for one that waits.
func (b *binder) boundUnit(name string) *resource.Unit {
	if unit := b.units[name].unit; unit != nil {
		return unit.Unit
	}
	if b.Projection.Retains(name) {
		return b.State.Unit(name).Unit
	}
	return nil
}

// stagedBinding returns the binding of a waiting Unit, which is normally the old one. The exception is a Unit that will keep its
// source revision although the template has moved to another. Its binding must name the new structural projection: with an older
// one, the run that ends the wait would move the Unit to the template's revision (see pinning).
func (b *binder) stagedBinding(name string, structural *document.Node, u stack.Unit, old *document.Node) *document.Node {
	if source := b.units[name].Source; source == nil || source.Revision == u.SourceRevision() {
		return old
	}
	return stack.WithProvenance(old, stack.Active(structural, nil))
}

// sameDependencies reports whether a binding has the same kind and dependsOn as the declared Unit.
func sameDependencies(binding *document.Node, u stack.Unit) bool {
	was := binding.Get("dependsOn").Strs()
	is := slices.Clone(u.DependsOn)
	slices.Sort(was)
	slices.Sort(is)
	return binding.Get("kind").Str() == u.Kind && slices.Equal(was, is)
}

// writeStack writes a Stack with an active projection. An equal document keeps its bytes.
func (b *binder) writeStack(s *projectedStack, active *document.Node) error {
	root := *s.resource
	path := rootPath(resource.StacksPath, s.resource.Metadata.Name, b.Project.WriteFormat)
	root.Spec = root.Spec.With("activeProjection", active).With("resolvedArtifactImports", b.resolvedImports(s))
	was := b.roots.Stack(root.Metadata.Name)
	samePath := was != nil && was.Path == path
	if samePath && was.Metadata.Equal(root.Metadata) && document.Equal(was.Spec, root.Spec) {
		b.writeRoot(path, File{Blob: was.Blob})
		return nil
	}
	data, err := root.Encode(b.Project.WriteFormat)
	if err != nil {
		return fmt.Errorf("Stack %s: %w", root.Metadata.Name, err)
	}
	b.writeRoot(path, newFile(data))
	return nil
}

// avoidDeadlock handles a Stack whose new dependencies cannot be bound: those of unit change while waitingUnit waits. The Stack
// could only keep all its old Units, and waitingUnit would then wait forever for a producer that is never published. It returns an
// error if the request has documents, so that the user can split the change. Otherwise it writes the Stack with its previous
// bindings.
func (b *binder) avoidDeadlock(s *projectedStack, unit, waitingUnit string, previous *document.Node) error {
	name := s.resource.Metadata.Name
	if s.asked || b.Projection.affected != nil {
		reason := ""
		if waiting := b.units[waitingUnit]; waiting != nil {
			reason = waiting.block
		}
		return fmt.Errorf("%s: the Stack %s changes what %s/%s depends on while %s waits (%s), which would deadlock; "+
			"apply the change without that of the dependencies, converge, and then change the dependencies", s.file, name, name, unit, waitingUnit, reason)
	}
	for _, f := range previous.Get("units").Fields() {
		b.retain(name + "/" + f.Key)
	}
	for _, u := range s.declared {
		if !previous.Get("units").Has(u.Name) {
			b.omit(name+"/"+u.Name, waitingUnit)
		}
	}
	return b.writeStack(s, previous)
}

// omit removes a Unit whose dependency has no document yet.
func (b *binder) omit(name, waitsFor string) {
	o := b.replace(name, Omitted)
	o.Reason = cmp.Or(o.Reason, reason.MissingDependency.About(waitsFor).String())
}

// retain keeps a Unit's current files.
func (b *binder) retain(name string) {
	if current := b.State.Unit(name); current != nil {
		o := b.replace(name, Retained)
		o.keepDocument(current)
		o.keepAttachments(b.State)
	}
}

// replace gives a Unit a new outcome without files, and returns it.
func (b *binder) replace(name string, disposition Disposition) *unitOutcome {
	o := &unitOutcome{Decision: b.units[name].Decision, block: b.units[name].block}
	o.Disposition = disposition
	o.Changed = false
	b.units[name] = o
	b.replaced++
	return o
}
