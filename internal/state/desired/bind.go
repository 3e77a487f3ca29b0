package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An IncompatibleStackError refuses to change a Stack's dependencies while one of its Units waits.
type IncompatibleStackError struct {
	Stack, File string
	// Unit is the Unit whose binding would change. Waits is the Unit that waits, for Reason.
	Unit, Waits, Reason string
}

func (e *IncompatibleStackError) Error() string {
	return fmt.Sprintf("%s: the Stack %s changes what %s/%s depends on while %s waits (%s), which would deadlock; "+
		"apply the change without that of the dependencies, converge, and then change the dependencies", e.File, e.Stack,
		e.Stack, e.Unit, e.Waits, e.Reason)
}

// bind writes the projected Stacks with the bindings of their Units (docs/spec/e-stacks.md, section 7.5).
func (b *builder) bind() error {
	if b.Projection == nil {
		return nil
	}
	roots, err := b.State.Roots.All()
	if err != nil {
		return err
	}
	b.roots = roots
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
func (b *builder) writeRoot(path string, f File) {
	if stem, dotted := strings.CutSuffix(path, path[strings.LastIndexByte(path, '.'):]); dotted && !isControl(path) {
		for _, other := range resource.Representations(stem) {
			if other != path {
				if _, exists := b.candidate.Files[other]; exists {
					b.candidate.drop(other)
				}
			}
		}
	}
	b.candidate.set(path, f)
}

// boundStack caches the document of a Stack. from is its bindingKey.
type boundStack struct {
	from, path string
	file       File
}

// bindingKey identifies the parts of the candidate that determine a Stack's document.
func (b *builder) bindingKey(s *projected) string {
	name := s.resource.Metadata.Name
	var from strings.Builder
	if was := b.roots["Stack "+name]; was != nil {
		from.WriteString(was.Path + " " + was.Blob)
	}
	for _, u := range s.declared {
		from.WriteByte('\n')
		if unit := b.candidate.units[name+"/"+u.Name]; unit != nil {
			from.WriteString(unit.blob)
		}
		if b.candidate.Blocks[name+"/"+u.Name] != "" {
			from.WriteString(" waits")
		}
	}
	return from.String()
}

// bindStack writes one Stack. The cache keeps a rebuild proportional to the Stacks that changed.
func (b *builder) bindStack(s *projected) error {
	from := b.bindingKey(s)
	if s.bound.path != "" && s.bound.from == from {
		b.writeRoot(s.bound.path, s.bound.file)
		return nil
	}
	before := b.unstable
	b.unstable = false
	err := b.bindUnits(s)
	if err == nil && !b.unstable {
		path := rootPath(resource.StacksPath, s.resource.Metadata.Name, b.Project.WriteFormat)
		s.bound = boundStack{from, path, b.candidate.Files[path]}
	}
	b.unstable = b.unstable || before
	return err
}

func (b *builder) bindUnits(s *projected) error {
	name, structural := s.resource.Metadata.Name, s.resource.Spec.Get("structuralProjection")
	var previous *document.Node
	if was := b.roots["Stack "+name]; was != nil {
		previous = was.Spec.Get("activeProjection")
	}
	var bindings []document.Field
	waits := ""
	for _, u := range s.declared {
		qualified := name + "/" + u.Name
		if b.candidate.Blocks[qualified] != "" {
			if waits == "" {
				waits = qualified
			}
			old := previous.Get("units").Get(u.Name)
			if old == nil {
				continue
			}
			bindings = append(bindings, document.NewField(u.Name, old)) // staged: document and binding stay as they are
			if !sameDependencies(old, u) {
				return b.incompatible(s, u.Name, waits, previous)
			}
			continue
		}
		unit := b.candidate.units[qualified]
		if unit == nil {
			return fmt.Errorf("Stack %s: its Unit %s has neither a document nor a reason to wait", name, u.Name)
		}
		bindings = append(bindings, document.NewField(u.Name, stack.Binding(structural, u, unit.Unit)))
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

func sameDependencies(binding *document.Node, u stack.Unit) bool {
	was, is := binding.Get("dependsOn").Strs(), slices.Clone(u.DependsOn)
	slices.Sort(was)
	slices.Sort(is)
	return binding.Get("kind").Str() == u.Kind && slices.Equal(was, is)
}

// writeStack writes a Stack with an active projection. An equal document keeps its bytes.
func (b *builder) writeStack(s *projected, active *document.Node) error {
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
func (b *builder) incompatible(s *projected, unit, waits string, previous *document.Node) error {
	name := s.resource.Metadata.Name
	if s.asked || b.Projection.moved != nil {
		return &IncompatibleStackError{Stack: name, File: s.file, Unit: unit, Waits: waits, Reason: b.candidate.Blocks[waits]}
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
func (b *builder) omit(name, waitsFor string) {
	b.decide(name, func(d *Decision) {
		d.Disposition, d.Changed = Omitted, false
		if d.Reason == "" {
			d.Reason = "depends on Units that do not exist yet: " + waitsFor + " waits"
		}
	})
	b.discard(name)
}

// retain keeps a Unit's current files.
func (b *builder) retain(name string) {
	current := b.State.Unit(name)
	if current == nil {
		return
	}
	b.discard(name)
	b.candidate.setFor(name, current.Path, File{Blob: current.Blob})
	b.carryPayload(name)
	b.decide(name, func(d *Decision) { d.Disposition, d.Changed = Retained, false })
}

// discard removes a Unit's files. The candidate cannot be rebuilt incrementally afterwards.
func (b *builder) discard(name string) {
	b.unstable = true
	b.candidate.dropUnit(name)
}

func (b *builder) decide(name string, change func(*Decision)) {
	for i := range b.decisions {
		if b.decisions[i].Unit == name {
			change(&b.decisions[i])
			return
		}
	}
}

// released reports whether a Unit's Stack no longer declares it.
func (b *builder) released(u *observed.Unit) bool {
	owner := u.Metadata.Owner
	if owner == nil || u.Metadata.Deletion != nil || b.Projection == nil {
		return false
	}
	at, found := slices.BinarySearchFunc(b.Projection.stacks, owner.Name, func(s *projected, name string) int { // they are sorted
		return strings.Compare(s.resource.Metadata.Name, name)
	})
	return found && b.Projection.stacks[at].resource.Metadata.UID == owner.UID
}

// prune finds the partition's Stacks and StackTemplates that have no document (docs/spec/e-stacks.md, section 10).
func (b *builder) prune() error {
	if b.Partition == "" {
		return nil
	}
	roots, err := b.State.Roots.All()
	if err != nil {
		return err
	}
	b.pruned = map[string]bool{}
	for name, root := range roots {
		if root.Metadata.Partition() == b.Partition && root.Metadata.Deletion == nil && (b.Projection == nil || !b.Projection.given[name]) {
			b.pruned[name] = true
		}
	}
	return nil
}

// markPruned marks the pruned roots for deletion.
func (b *builder) markPruned() error {
	roots, err := b.State.Roots.All()
	if err != nil || len(b.pruned) == 0 {
		return err
	}
	for name := range b.pruned {
		root := roots[name]
		var data []byte
		if root.Kind == "Stack" {
			data, err = (&resource.Stack{Metadata: root.Metadata, Spec: root.Spec}).Marked().Encode(document.FormatOf(root.Path))
		} else {
			data, err = (&resource.StackTemplate{Metadata: root.Metadata, Spec: root.Spec}).Marked().Encode(document.FormatOf(root.Path))
		}
		if err != nil {
			return fmt.Errorf("mark %s for deletion: %w", name, err)
		}
		b.candidate.set(root.Path, written(data))
	}
	return nil
}
