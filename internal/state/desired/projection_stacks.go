package desired

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// This file chooses the Stacks that Project expands, and finds the template and the metadata of each.

// chooseStacks adds an expansion for each Stack of the request, and then for each other desired Stack that the request affects.
func (p *projector) chooseStacks() {
	asked := map[string]*StackInput{}
	for i := range p.Stacks {
		s := &p.Stacks[i]
		if other := asked[s.Name]; other != nil {
			p.errs = append(p.errs, fmt.Errorf("%s: the Stack %q is given twice; the other document is %s", s.File, s.Name, other.File))
		}
		asked[s.Name] = s
		p.out.given[observed.StackKey(s.Name)] = true
	}
	affected := p.affectedStacks(asked)
	for _, name := range slices.Sorted(maps.Keys(asked)) {
		if p.roots.Stack(name) == nil {
			delete(affected, asked[name].MovedFrom()) // it is renamed
		}
		p.expansions = append(p.expansions, p.expansionOfRequested(asked[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(affected)) {
		p.expansions = append(p.expansions, p.expansionOfDesired(affected[name]))
		if !p.StacksOnly {
			p.out.affected = append(p.out.affected, name)
		}
	}
}

// affectedStacks returns the desired Stacks, by name, that must be expanded again although the request does not name them.
func (p *projector) affectedStacks(asked map[string]*StackInput) map[string]*observed.Root {
	affected := map[string]*observed.Root{}
	for _, root := range p.roots {
		name := root.Name
		if root.Kind != "Stack" || asked[name] != nil {
			continue
		}
		isCovered := p.OnlyPartition == "" || root.Metadata.Partition() == p.OnlyPartition
		if root.Metadata.Deletion != nil {
			p.out.deleting[name] = p.StacksOnly && isCovered
			continue
		}
		if p.LeftOut.stacks[name] { // its Units may take new values, which changes their bindings
			affected[name] = root
			continue
		}
		if p.Partition != "" && root.Metadata.Partition() == p.Partition {
			continue // it has left the partition and will be deleted
		}
		if p.StacksOnly && !isCovered {
			continue
		}
		template := p.templates[root.TemplateName()]
		if p.StacksOnly || (template != nil && template.applied) {
			affected[name] = root
		}
	}
	return affected
}

// expansionOfRequested returns the expansion of a Stack of the request.
func (p *projector) expansionOfRequested(in *StackInput) *expansion {
	partition := p.Partition
	if old := p.roots.Stack(in.MovedFrom()); partition == "" && old != nil && p.roots.Stack(in.Name) == nil {
		partition = old.Metadata.Partition() // a rename keeps it
	}
	metadata, err := p.metadata(in.File, "Stack", in.Name, partition)
	if err != nil {
		return &expansion{err: err}
	}
	name := in.TemplateName()
	template, err := p.templateOf(name)
	at := in.Spec.Get("template")
	errorAt := func(message, fix string) *expansion {
		return &expansion{err: &document.Error{File: in.File, Line: at.Line, Column: at.Column, Pointer: "/spec/template",
			Message: message, Fix: fix}}
	}
	switch {
	case err != nil:
		return &expansion{err: err}
	case template == nil:
		return errorAt(fmt.Sprintf("the StackTemplate %q is neither desired nor among the documents", name),
			"correct the name, or apply the template too: --file takes several paths")
	case template.metadata.Deletion != nil:
		return errorAt(fmt.Sprintf("the StackTemplate %q is being deleted", name), p.finishFirst())
	case p.Partition != "" && !template.applied && template.metadata.Partition() == p.Partition:
		return errorAt(fmt.Sprintf("the StackTemplate %q belongs to partition %q and is not among its documents, so that it would be deleted",
			name, p.Partition), "apply it too")
	}
	return &expansion{file: in.File, asked: true, metadata: metadata, template: template, spec: in.Spec, contextDigest: p.contextOf(in)}
}

// expansionOfDesired returns the expansion of a desired Stack that the request does not name, in its recorded context.
func (p *projector) expansionOfDesired(root *observed.Root) *expansion {
	t, err := p.templateOf(root.TemplateName())
	if err == nil && t == nil {
		err = &document.Error{File: root.Path, Pointer: "/spec/templateRef/name",
			Message: "names a StackTemplate that is not on this ref", Fix: "apply the template again"}
	}
	return &expansion{file: root.Path, metadata: root.Metadata, template: t, spec: root.Spec, err: err,
		contextDigest: root.ContextDigest()}
}

// metadata returns the metadata of a Stack or StackTemplate: the current one, or a new one with a new UID. It refuses one that is being
// deleted or belongs to another partition.
func (p *projector) metadata(file, kind, name, partition string) (resource.Metadata, error) {
	errorAt := func(message, fix string) error {
		return &document.Error{File: file, Pointer: "/metadata/name", Message: message, Fix: fix}
	}
	root := p.roots.Get(kind, name)
	if root == nil {
		uid := resource.RootUID(kind, name, p.SourceRevision, p.State.Desired.FinalizedRootUIDs(kind, name))
		return inPartition(partition, kind, resource.Metadata{Name: name, UID: uid}, errorAt)
	}
	m := root.Metadata
	if m.Deletion != nil {
		return m, p.offerCancellation(errorAt(fmt.Sprintf("%s %q is being deleted", kind, name), p.finishFirst()), kind, m)
	}
	return inPartition(partition, kind, m, errorAt)
}

// offerCancellation adds the remedy that keeps a marked Stack to an error, unless it is too late. A StackTemplate is kept together with its Stack.
func (p *projector) offerCancellation(err error, kind string, m resource.Metadata) error {
	if kind != "Stack" {
		return err
	}
	return remedy.Offer(err, finalizer.CancelStackRemedy(p.State, m)...)
}

// finishFirst returns the remedy for the document of a root that is being deleted.
func (p *projector) finishFirst() string {
	return "remove its document; or finish the deletion with " +
		remedy.Resuming(p.Environment).Command() + ", and then apply it again"
}
