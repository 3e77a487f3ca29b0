package environment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// WithConsumers returns the view with the Units of other environments that read this environment's Units.
func (v *View) WithConsumers(ctx context.Context) (_ *View, err error) {
	external := v.State.External()
	if external.Consumers != nil {
		return v, nil
	}
	v.others.mu.Lock()
	defer v.others.mu.Unlock()
	if v.others.consumers == nil {
		if v.others.consumers, err = v.repository.ExternalConsumers(ctx, v.Scope); err != nil {
			return v, err
		}
	}
	external.Consumers = v.others.consumers
	return v.WithExternal(external), nil
}

// HasExternalConsumers reports whether a Unit of another environment reads one of the view's Units.
func (v *View) HasExternalConsumers(ctx context.Context, unit string) (bool, error) {
	next, err := v.WithConsumers(ctx)
	return len(next.State.ExternalConsumers(unit)) > 0, err
}

// ExternalConsumers returns the Units of other environments that read this one's Units, sorted, by the name of their producer. It
// looks at their Receipts as well as their desired documents: a Unit remains a consumer until it is destroyed, or has deployed a
// document without the reference.
func (r *Repository) ExternalConsumers(ctx context.Context, s *Scope) (map[string][]string, error) {
	others, heads, err := r.fetchOthers(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("look for consumers in other environments: %w", err)
	}
	consumers := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(others)) {
		documents := orEmpty(heads[others[name].Desired])
		for _, head := range []*gitstate.Snapshot{documents, orEmpty(heads[others[name].Observed])} {
			reads, err := r.externalReads(head)
			if err != nil {
				return nil, fmt.Errorf("look for consumers in environment %s: %w", name, err)
			}
			for _, read := range reads {
				// A Receipt counts only while its Unit is desired: a Unit that was removed without a teardown may leave one behind.
				if from, producer := resource.SplitExternal(read.Producer); from == s.Environment && HasUnit(documents, read.Consumer) {
					consumers[producer] = append(consumers[producer], resource.ExternalName(name, read.Consumer))
				}
			}
		}
	}
	for producer, names := range consumers {
		slices.Sort(names)
		consumers[producer] = slices.Compact(names)
	}
	return consumers, nil
}

// fetchOthers returns the branches of the Project's other environments, and their desired and observed heads.
func (r *Repository) fetchOthers(ctx context.Context, s *Scope) (map[string]resource.Refs, map[string]*gitstate.Snapshot, error) {
	others, err := r.otherEnvironments(ctx, s)
	if err != nil {
		return nil, nil, err
	}
	var branches []string
	for _, refs := range others {
		branches = append(branches, refs.Desired, refs.Observed)
	}
	heads, err := r.Heads(ctx, branches...)
	return others, heads, err
}

// otherEnvironments returns the branches of the Project's other environments. An environment whose document is invalid, removed or
// not checked out may still have deployed Units, so it is included with the Project's default branch names.
func (r *Repository) otherEnvironments(ctx context.Context, s *Scope) (map[string]resource.Refs, error) {
	names, err := Names(cmp.Or(s.Project.tree, r.Work), s.Project)
	if err != nil {
		return nil, err
	}
	if !r.Offline {
		prefix, _, _ := strings.Cut(s.Project.DesiredTemplate, "{environment}")
		branches, err := r.Store.Remote.Branches(ctx, prefix)
		if err != nil {
			return nil, err
		}
		for ref := range branches {
			names = append(names, environmentIn(s.Project.DesiredTemplate, ref))
		}
	}
	others := map[string]resource.Refs{}
	for _, name := range names {
		if _, known := others[name]; known || name == s.Environment || resource.CheckName(name) != nil {
			continue
		}
		refs, err := r.refsOf(s, name)
		if err != nil {
			refs, err = s.Project.Refs(&resource.Environment{Name: name}, resource.RefOverrides{})
		}
		if err != nil {
			continue // without valid branch names, it has no state to read
		}
		others[name] = refs
	}
	return others, nil
}

// externalReads returns the references to other environments in a commit's desired Units or Receipts. It does not validate them:
// an unrelated error, or a field of a newer release, must not block a teardown here.
func (r *Repository) externalReads(head *gitstate.Snapshot) ([]graph.Edge, error) {
	cached, _ := r.reads.Load(head.Revision())
	reads, ok := cached.([]graph.Edge)
	if ok {
		return reads, nil
	}
	for _, f := range head.Files(resource.UnitsPath) {
		unit, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok || !f.Mode.IsRegular() {
			continue
		}
		data, err := head.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		n, err := document.DecodeLenient(f.Path, data)
		if err != nil {
			continue // see above: an invalid document must not block a teardown
		}
		read := resource.Unit{Kind: n.Get("kind").Str(), Spec: n.Get("spec")}
		for _, producer := range read.ExternalProducers() {
			reads = append(reads, graph.Edge{Consumer: unit, Producer: producer})
		}
	}
	r.reads.Store(head.Revision(), reads)
	return reads, nil
}

// HasUnit reports whether a desired commit, which may be nil, has a Unit.
func HasUnit(tree *gitstate.Snapshot, name string) bool {
	return slices.ContainsFunc(resource.Representations(resource.UnitsPath+"/"+name), func(path string) bool { return orEmpty(tree).BlobID(path) != "" })
}
