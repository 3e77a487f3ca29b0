package desired

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A binder writes the projected Stacks with the bindings of their Units (docs/spec/stacks.md, section 7.5).
type binder struct {
	*Input
	candidate *Candidate
	units     outcomes
	roots     map[string]*observed.Root // the current Stacks and StackTemplates
	replaced  int                       // counts the outcomes that omit and retain have replaced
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

// boundStack caches the document of a Stack. from is its bindingKey.
type boundStack struct {
	from, path string
	file       File
}

// bindingKey identifies the parts of the candidate that determine a Stack's document.
func (b *binder) bindingKey(s *projected) string {
	name := s.resource.Metadata.Name
	var from strings.Builder
	if was := b.roots["Stack "+name]; was != nil {
		from.WriteString(was.Path + " " + was.Blob)
	}
	for _, u := range s.declared {
		from.WriteByte('\n')
		if unit := b.units[name+"/"+u.Name].unit; unit != nil {
			from.WriteString(unit.blob)
		}
		if b.units[name+"/"+u.Name].block != "" {
			from.WriteString(" waits")
		}
	}
	for _, local := range s.leftOver {
		if unit := b.units[name+"/"+local].unit; unit != nil {
			from.WriteString("\n" + unit.blob)
		}
	}
	return from.String()
}

// bindStack writes one Stack. The cache keeps a rebuild proportional to the Stacks that changed.
func (b *binder) bindStack(s *projected) error {
	from := b.bindingKey(s)
	if s.bound.path != "" && s.bound.from == from {
		b.writeRoot(s.bound.path, s.bound.file)
		return nil
	}
	before := b.replaced
	err := b.bindUnits(s)
	if err == nil && b.replaced == before {
		path := rootPath(resource.StacksPath, s.resource.Metadata.Name, b.Project.WriteFormat)
		s.bound = boundStack{from, path, b.candidate.Files[path]}
	}
	return err
}

func (b *binder) bindUnits(s *projected) error {
	name, structural := s.resource.Metadata.Name, s.resource.Spec.Get("structuralProjection")
	var previous *document.Node
	if was := b.roots["Stack "+name]; was != nil {
		previous = was.Spec.Get("activeProjection")
	}
	previous = b.withMovedUnits(s, previous)
	var bindings []document.Field
	waits := ""
	for _, u := range s.declared {
		qualified := name + "/" + u.Name
		if old := previous.Get("units").Get(u.Name); b.Projection.Retains(qualified) {
			if old != nil && b.Projection.staysBound[qualified] {
				old = stack.WithProvenance(old, stack.Active(structural, nil))
			}
			if old != nil { // a restored Unit may have taken new values
				bindings = append(bindings, document.NewField(u.Name, old.With("desiredDigest", document.NewString(b.boundUnit(qualified).BindingDigest()))))
			}
			continue
		}
		b.awaitNewDependencies(s, u, previous.Get("units"))
		if b.units[qualified].block != "" {
			if waits == "" {
				waits = qualified
			}
			old := previous.Get("units").Get(u.Name)
			if old == nil {
				continue
			}
			if sameDependencies(old, u) {
				old = b.stagedBinding(qualified, structural, u, old)
			} else if !keepsOrder(old, u, s.declared) {
				return b.incompatible(s, u.Name, waits, previous)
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
			return b.incompatible(s, unit, waits, previous)
		}
		b.omit(name+"/"+unit, waits)
	}
	return b.writeStack(s, stack.Active(structural, rest))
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

// stagedBinding returns the binding of a Unit that waits, which stays as it is. If the Unit keeps its source revision, the binding
// names the new projection instead, so that a run without documents keeps that revision too.
func (b *binder) stagedBinding(name string, structural *document.Node, u stack.Unit, old *document.Node) *document.Node {
	if source := b.units[name].Source; source == nil || source.Revision == u.Spec.Path("source", "revision").Str() {
		return old
	}
	return stack.WithProvenance(old, stack.Active(structural, nil))
}

func sameDependencies(binding *document.Node, u stack.Unit) bool {
	was, is := binding.Get("dependsOn").Strs(), slices.Clone(u.DependsOn)
	slices.Sort(was)
	slices.Sort(is)
	return binding.Get("kind").Str() == u.Kind && slices.Equal(was, is)
}

// writeStack writes a Stack with an active projection. An equal document keeps its bytes.
func (b *binder) writeStack(s *projected, active *document.Node) error {
	d, path := *s.resource, rootPath(resource.StacksPath, s.resource.Metadata.Name, b.Project.WriteFormat)
	d.Spec = d.Spec.With("activeProjection", active).With("resolvedArtifactImports", b.resolvedImports(s))
	was := b.roots["Stack "+d.Metadata.Name]
	if was != nil && was.Path == path && was.Metadata.Equal(d.Metadata) && document.Equal(was.Spec, d.Spec) {
		b.writeRoot(path, File{Blob: was.Blob})
		return nil
	}
	data, err := d.Encode(b.Project.WriteFormat)
	if err != nil {
		return fmt.Errorf("Stack %s: %w", d.Metadata.Name, err)
	}
	b.writeRoot(path, written(data))
	return nil
}

// incompatible refuses a change of dependencies that would deadlock. A run without documents keeps the previous bindings instead.
func (b *binder) incompatible(s *projected, unit, waits string, previous *document.Node) error {
	name := s.resource.Metadata.Name
	if s.asked || b.Projection.moved != nil {
		reason := ""
		if waiting := b.units[waits]; waiting != nil {
			reason = waiting.block
		}
		return fmt.Errorf("%s: the Stack %s changes what %s/%s depends on while %s waits (%s), which would deadlock; "+
			"apply the change without that of the dependencies, converge, and then change the dependencies", s.file, name, name, unit, waits, reason)
	}
	for _, f := range previous.Get("units").Fields() {
		b.retain(name + "/" + f.Key)
	}
	for _, u := range s.declared {
		if !previous.Get("units").Has(u.Name) {
			b.omit(name+"/"+u.Name, waits)
		}
	}
	return b.writeStack(s, previous)
}

// omit removes a Unit whose dependency has no document yet.
func (b *binder) omit(name, waitsFor string) {
	o := b.replace(name, Omitted)
	o.Reason = cmp.Or(o.Reason, "depends on Units that do not exist yet: "+waitsFor+" waits")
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
func (b *binder) replace(name string, disposition Disposition) *outcome {
	o := &outcome{Decision: b.units[name].Decision, block: b.units[name].block}
	o.Disposition, o.Changed = disposition, false
	b.units[name] = o
	b.replaced++
	return o
}
