package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Removing an Environment document destroys nothing and leaves its Units unmanaged. The errors in this file list those Units and
// explain how to restore or delete them.

// Missing replaces the error for a missing Environment with a more specific one if the document is not checked out, is newer than
// the checkout, or was removed while its Units are deployed. It returns any other error unchanged.
func (r *Repository) Missing(ctx context.Context, name string, err error) error {
	var missing *missingEnvironmentError
	if !errors.As(err, &missing) {
		return err
	}
	if problem := r.notCheckedOut(ctx, missing); problem != nil {
		return problem
	}
	branch, unreadable := r.addedOn(ctx, name)
	if unreadable != nil { // the environment may be in use, so no advice to destroy it is safe
		return err
	}
	if branch != "" {
		return &document.Error{File: missing.problem.File,
			Message: fmt.Sprintf("environment %q has no document in this checkout, but %s has it", name, branch),
			Fix:     fmt.Sprintf("check out the newest commit of %s, or merge it into this branch", branch)}
	}
	if problem, _ := r.removedError(ctx, name, missing); problem != nil {
		return problem
	}
	return err
}

// Abandoned returns an error for each removed environment that still has Units on its default desired branch. The search is best
// effort: it finds none offline, or if the Project or the remote cannot be read.
func (r *Repository) Abandoned(ctx context.Context) (errs []error) {
	p, err := LoadProject(r.Work)
	if err != nil || r.Offline {
		return nil
	}
	names, err := Names(r.Work, p)
	if err != nil {
		return nil
	}
	before, _, _ := strings.Cut(p.DesiredTemplate, "{environment}")
	branches, err := r.Store.Remote.Branches(ctx, before)
	if err != nil {
		return nil
	}
	for _, ref := range slices.Sorted(maps.Keys(branches)) {
		name := environmentIn(p.DesiredTemplate, ref)
		if name == "" || slices.Contains(names, name) {
			continue
		}
		var missing *missingEnvironmentError
		if _, _, err := Load(r.Work, p, name); !errors.As(err, &missing) {
			continue
		}
		if branch, err := r.addedOn(ctx, name); branch != "" || err != nil {
			continue
		}
		if problem, had := r.removedError(ctx, name, missing); problem != nil && had {
			errs = append(errs, problem)
		}
		if len(errs) == maxListed {
			break
		}
	}
	return errs
}

// addedOn returns the default or the source branch if it has got an environment since HEAD left it, and otherwise "". The checkout is
// then older than the environment, and has not removed it.
func (r *Repository) addedOn(ctx context.Context, name string) (branch string, err error) {
	declared, err := r.declarations(ctx, name)
	if err != nil {
		return "", err
	}
	for _, d := range declared {
		if fork, _ := r.atFork(ctx, "HEAD", d.head.Revision(), name); fork == nil { // an unreadable history proves no removal
			return d.branch, nil
		}
	}
	return "", nil
}

// removedError returns the error for an environment with Units but no document, or nil. had reports whether the document was found in the
// clone's history or in a pinned commit.
//
//nolint:revive // the error is the result
func (r *Repository) removedError(ctx context.Context, name string, missing *missingEnvironmentError) (problem error, had bool) {
	p, err := LoadProject(r.Work)
	if err != nil {
		return nil, false
	}
	last := &resource.Environment{Name: name}
	files := resource.Representations(missing.stem)
	at, file := r.Store.LastWith(files...)
	if at != nil {
		if known, _, err := Load(authored.Follow(at), p, name); err == nil {
			last = known
		}
	}
	refs, err := p.Refs(last, resource.RefOverrides{})
	if err != nil {
		return nil, false
	}
	heads, err := r.Heads(ctx, refs.Desired)
	if err != nil || heads[refs.Desired] == nil {
		return nil, false
	}
	state, err := r.LoadDesired(&Scope{Target: Target{Environment: name}, Project: p, Configuration: last, Refs: refs}, heads[refs.Desired])
	if err != nil || len(state.Names()) == 0 {
		return nil, false
	}
	restore := ""
	if at != nil {
		restore = fmt.Sprintf("git checkout %s -- %s", at.Revision(), file)
	} else {
		restore, file = r.restoreFromPin(ctx, state, files)
	}
	fix := "restore it to manage or delete them"
	if restore != "" {
		fix = fmt.Sprintf("to keep managing them, restore it: %s; to destroy their resources, restore it and run this before removing it again: %s", restore, deleteCommands(name, last, state))
	}
	return &document.Error{File: cmp.Or(file, missing.problem.File), Fix: fix, Message: fmt.Sprintf(
		"environment %q has no document any more, but its Units are still deployed: %s (%s)", name,
		wording.Some(state.Names(), maxListed), refs.Desired)}, restore != ""
}

// maxSearchedCommits limits the source commits that are searched for a document.
const maxSearchedCommits = 3

// restoreFromPin looks for one of files in the source commits of the deployed Units. It returns the file and the command that
// restores it, or "" for both. It is the fallback for a shallow clone, which has no history to search.
func (r *Repository) restoreFromPin(ctx context.Context, state *observed.State, files []string) (command, file string) {
	seen := map[string]bool{}
	for _, name := range state.Names() {
		source := state.Unit(name).Source()
		if source == nil || seen[source.Revision] || state.Roots.SourceRepository(state.Unit(name)) != "." {
			continue
		}
		seen[source.Revision] = true
		if len(seen) > maxSearchedCommits {
			break
		}
		tree, err := r.Store.SourceSnapshot(ctx, source.Revision)
		if err != nil {
			continue
		}
		for _, file := range files {
			if tree.BlobID(file) != "" {
				return fmt.Sprintf("git fetch %s %s && git checkout %s -- %s", r.Remote, source.Revision, source.Revision, file), file
			}
		}
	}
	return "", ""
}

// deleteCommands returns the commands that delete all Stacks and Units of an environment.
func deleteCommands(name string, env *resource.Environment, state *observed.State) string {
	var stacks, units []string
	seen := map[string]bool{}
	for _, unit := range state.Names() {
		owner := state.Unit(unit).Metadata.Owner
		switch {
		case owner == nil:
			units = append(units, unit)
		case owner.Kind == "Stack" && !seen[owner.Name]:
			seen[owner.Name] = true
			stacks = append(stacks, owner.Name)
		}
	}
	var steps []string
	for _, each := range []struct {
		kind  string
		names []string
	}{{"stack", stacks}, {"unit", units}} {
		deletion := remedy.Remedy{Operation: remedy.Delete, Environment: name, Kind: each.kind, Name: "$" + each.kind}
		switch len(each.names) {
		case 0:
		case 1:
			deletion.Name = each.names[0]
			steps = append(steps, deletion.Command()+" --yes")
		default:
			steps = append(steps, fmt.Sprintf("for %s in %s; do %s --yes; done", each.kind, strings.Join(each.names, " "), deletion.Command()))
		}
	}
	converge := remedy.Resuming(name).Command() + " --yes"
	if env.ChangeGate == resource.PullRequestGate {
		return strings.Join(steps, " && ") + ", merge the pull request, run " + converge
	}
	return strings.Join(append(steps, converge), " && ")
}
