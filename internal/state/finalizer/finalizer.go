// Package finalizer holds the rules for resources that are marked for deletion: which dependents block a teardown, which evidence proves it,
// which tombstones replace the documents, and until when a deletion can be cancelled.
//
// It runs no driver and publishes nothing. A teardown cannot be undone, so anything uncertain blocks it.
package finalizer

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Blockers returns the sorted Units that block a Unit's teardown: its Dependents, and the former consumers that have not been deployed
// without it.
func Blockers(state *observed.State, name string) []string {
	out := slices.Concat(Dependents(state, name), state.FormerConsumers(name))
	slices.Sort(out)
	return slices.Compact(out)
}

// Dependents returns the sorted Blockers that even the teardown of a single named Unit must wait for. They are its direct consumers in any
// environment, even those that are marked for deletion themselves. Every opaque cleanup root counts too: it stands for a Unit whose
// document cannot be read, so it may depend on any other.
func Dependents(state *observed.State, name string) []string {
	out := state.ExternalConsumers(name)
	for _, readAs := range append(state.FormerNames(name), name) { // a consumer's document may predate a rename
		for _, other := range state.Consumers(readAs) {
			if other != name {
				out = append(out, other)
			}
		}
	}
	if resource.StackOf(name) != "" {
		out = append(out, orderedAfter(state, name)...)
	}
	for _, root := range state.OpaqueRoots() {
		if root != name {
			out = append(out, root)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// orderedAfter returns the Units that depend on the named one, including by dependsOn in their Stack. If a Stack cannot be read,
// it returns a description of the error instead, which blocks the teardown too.
func orderedAfter(state *observed.State, name string) []string {
	edges, err := Edges(state)
	if err != nil {
		return []string{"a Stack that cannot be read (" + err.Error() + ")"}
	}
	var out []string
	for other, producers := range edges {
		if state.Unit(other) != nil && slices.Contains(producers, name) {
			out = append(out, other)
		}
	}
	return out
}

// Edges returns the dependencies of each Unit: the producers that it was resolved from, and the dependsOn of its Stack binding.
func Edges(state *observed.State) (map[string][]string, error) {
	edges := map[string][]string{}
	for _, name := range state.Names() {
		edges[name] = state.Unit(name).Producers()
	}
	stacks, err := state.Roots.Stacks()
	if err != nil {
		return nil, err
	}
	for _, stack := range stacks {
		for _, binding := range stack.Bindings() {
			name := stack.Name + "/" + binding.Key
			for _, before := range binding.Value.Get("dependsOn").Strs() {
				edges[name] = append(edges[name], stack.Name+"/"+before)
			}
		}
	}
	return edges, nil
}

// Pending returns the status reason of a Unit that is marked for deletion, with those of its Blockers that it waits for.
func Pending(state *observed.State, u *observed.Unit, blockers []string) reason.List {
	why := observed.DeletionPending(u.Metadata)
	if len(blockers) == 0 {
		return why
	}
	former := state.FormerConsumers(u.Name)
	dependents := slices.DeleteFunc(slices.Clone(blockers), func(name string) bool { return slices.Contains(former, name) })
	if len(dependents) > 0 {
		return why.And(reason.StillNeeded.Naming(dependents...))
	}
	first := &remedy.Remedy{Operation: remedy.DestroyFirst, Environment: state.Environment, Name: u.Name}
	return why.And(reason.StillUsed.Naming(blockers...)).And(reason.List{{Kind: reason.DestroyFirst, Remedy: first}})
}

// Evidence returns the teardown evidence of the Unit's current deletion. An unreadable or misnamed file in its directory is an error,
// because it might be that evidence.
func Evidence(tree observed.Tree, u *observed.Unit) (*records.TeardownEvidence, error) {
	dir := resource.TeardownsPath + "/" + u.Name + "/"
	var found *records.TeardownEvidence
	for _, f := range tree.Files(dir) {
		if strings.Contains(strings.TrimPrefix(f.Path, dir), "/") { // of a Unit below this name
			continue
		}
		evidence, err := document.Read(tree, f.Path, records.DecodeTeardownEvidence)
		if err != nil {
			return nil, err
		}
		if evidence.Path() != f.Path {
			return nil, &document.Error{File: f.Path, Message: "holds the evidence that belongs at " + evidence.Path(),
				Fix: "restore the file from the history of the branch"}
		}
		if evidence.UID == u.Metadata.UID && evidence.DeletionGeneration == u.Metadata.Deletion.Generation {
			found = evidence
		}
	}
	return found, nil
}

// WithoutBlock returns the edit that removes the transition blocks of finalized Units. No later apply would remove them.
func WithoutBlock(current *gitstate.Snapshot, units ...string) ([]gitstate.Edit, error) {
	if current.BlobID(resource.BlocksPath) == "" {
		return nil, nil
	}
	blocks, err := document.Read(current, resource.BlocksPath, records.DecodeTransitionBlocks)
	if err != nil || !slices.ContainsFunc(units, func(unit string) bool { return blocks[unit] != "" }) {
		return nil, err
	}
	maps.DeleteFunc(blocks, func(unit, _ string) bool { return slices.Contains(units, unit) })
	data, err := blocks.Encode()
	return []gitstate.Edit{{Path: resource.BlocksPath, Content: data, Delete: data == nil}}, err
}
