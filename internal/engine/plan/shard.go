package plan

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Shards splits the desired and authored Units into at most n groups of similar size that share no dependency, so that each
// group can run in its own job.
//
// Behind a change gate, all Units that need a review share one group. Several jobs would open several pull requests, and
// merging one would outdate the others. Jobs that only plan open none, so a dry request skips this rule.
func (op *Operation) Shards(ctx context.Context, r apply.Request, n int) ([][]string, error) {
	s, err := op.Environments.Open(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	r.Deploys = true
	a, view, err := op.Apply.Read(ctx, s, r)
	if err != nil {
		return nil, err
	}
	// A failure is only a warning: this job may lack access to a template that the jobs which converge can read.
	documents, err := a.Expand(ctx, view)
	if err != nil {
		op.Report.Emit(report.Problem{Severity: report.Warning, Message: "new Units of Stacks are in no shard: " + err.Error(),
			Fix: "correct the Stack, or set template-token for prepare too"})
	}
	set := workset.Set{State: view.State, Documents: documents}
	// Units that are connected through producers share a group. To keep other Units together, the code below adds artificial edges.
	producers := map[string][]string{}
	templateOf := map[string]string{} // by Stack
	first := map[string]string{}      // the first Unit of each template
	for _, stack := range documents.Stacks {
		templateOf[stack.Name] = stack.TemplateName()
	}
	for _, name := range workset.Names(view.State, documents.Declarations) {
		producers[name] = set.Producers(name)
		// Behind a gate, the Units of one template can only be proposed together.
		if template := templateOf[resource.StackOf(name)]; template != "" && view.Gated() {
			first[template] = cmp.Or(first[template], name)
			producers[name] = append(producers[name], first[template])
		}
	}
	if view.Gated() && !r.Dry {
		pending, err := needReview(ctx, a, view)
		if err != nil {
			op.Report.Emit(report.Problem{Severity: report.Warning, Message: "all Units share a shard, because the changes are unknown: " + err.Error(),
				Fix: "correct the documents, or give prepare the same access to templates and charts as converge"})
			n = 1
		}
		for _, name := range pending {
			producers[name] = append(producers[name], pending[0])
		}
	}
	return balance(components(producers), n), ctx.Err()
}

// needReview returns the authored Units for which a converge may propose a change, now or after their producers have run.
func needReview(ctx context.Context, a *apply.Applier, view *environment.View) ([]string, error) {
	c, err := a.Candidate(ctx, view)
	if err != nil {
		return nil, err
	}
	editedStacks := map[string]bool{}
	for _, edit := range c.Edits() {
		if name, ok := resource.QualifiedNameOf(edit.Path, resource.StacksPath); ok {
			editedStacks[name] = true
		}
	}
	var names []string
	for _, d := range c.Decisions {
		waits := d.Reason != "" || view.State.Blocks[d.Unit] != ""
		changes := d.Changed || waits || editedStacks[resource.StackOf(d.Unit)]
		if d.Declaration != nil && changes {
			names = append(names, d.Unit)
		}
	}
	return names, nil
}

// components returns the connected components of the graph of Units and their producers. Each component is sorted,
// and the components are ordered by their first name.
func components(producers map[string][]string) (out [][]string) {
	g := graph.New(producers)
	for producer, consumers := range g.ConsumersOfAll() { // with the reversed edges too, a closure is a component
		if g.Has(producer) {
			g.Add(producer, consumers...)
		}
	}
	seen := map[string]bool{}
	for _, name := range g.Nodes() {
		if seen[name] {
			continue
		}
		component, _ := g.Closure([]string{name}, graph.All) // name is a node
		for _, member := range component {
			seen[member] = true
		}
		out = append(out, component)
	}
	return out
}

// balance puts the components into at most n groups: the largest first, each into the group that is smallest so far.
func balance(components [][]string, n int) [][]string {
	components = slices.Clone(components)
	slices.SortStableFunc(components, func(a, b []string) int { return cmp.Compare(len(b), len(a)) })
	groups := make([][]string, min(max(n, 1), len(components)))
	for _, component := range components {
		smallest := 0
		for i := range groups {
			if len(groups[i]) < len(groups[smallest]) {
				smallest = i
			}
		}
		groups[smallest] = append(groups[smallest], component...)
	}
	for _, group := range groups {
		slices.Sort(group)
	}
	return groups
}
