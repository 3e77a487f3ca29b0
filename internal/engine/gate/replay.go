package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A replay reproduces a candidate: it runs each possible operation on the candidate's base and compares the trees.
type replay struct {
	svc   *Service
	scope *environment.Scope
	view  *environment.View // at the base
	head  *gitstate.Snapshot
	// changed are the Units whose documents the candidate changes.
	changed []string
	// refs and messages are untrusted hints; see candidateBranches.
	refs, messages []string
	// heads maps the remote's branches to their commits.
	heads map[string]string
	// nearest are the differing files of the closest attempt so far.
	nearest []string
	// why collects the errors of failed attempts for the final message.
	why []string
	// approval is the candidate's approval record, if any.
	approval *resource.Approval
}

// replay describes the operation that produces the candidate, or returns a *CandidateContentError.
func (svc *Service) replay(ctx context.Context, head, base *gitstate.Snapshot, c CandidateCheck) (string, error) {
	s, heads, err := svc.environmentOf(ctx, c)
	if err != nil {
		return "", err
	}
	fetched, err := svc.Environments.Store.Remote.Fetch(ctx, s.Refs.Observed)
	if err != nil {
		return "", err
	}
	approval, seen, err := svc.recordedEvidence(ctx, head, base, fetched[s.Refs.Observed])
	if err != nil {
		return "", err
	}
	view, err := svc.Environments.ReadAt(s, base, seen)
	if err != nil {
		return "", err
	}
	if err := view.FetchHolds(ctx); err != nil { // it limits the progress of Stacks
		return "", err
	}
	if err := view.PinProducers(ctx, head); err != nil {
		return "", err
	}
	view.Replayed = head
	r := &replay{svc: svc, scope: s, view: view, head: head, heads: heads, approval: approval, changed: observed.ChangedUnits(base, head)}
	r.refs, r.messages = svc.candidateBranches(ctx, s, head, heads, c)
	if made, err := r.followUp(ctx); err != nil || made != "" {
		return made, err
	}
	for _, operation := range publish.Operations() {
		if made, err := r.try(ctx, operation); err != nil || made != "" {
			return made, err
		}
	}
	return "", &CandidateContentError{Head: head.Revision(), Base: base.Revision(), Paths: r.nearest, Why: r.why}
}

// recordedEvidence returns a candidate's new approval record and the observed commit that the record names. Without a
// new record it returns nil and the present observed commit.
func (svc *Service) recordedEvidence(ctx context.Context, head, base,
	present *gitstate.Snapshot) (*resource.Approval, *gitstate.Snapshot, error) {
	blob := head.BlobID(resource.ApprovalPath)
	if blob == "" || blob == base.BlobID(resource.ApprovalPath) {
		return nil, present, nil
	}
	data, err := head.ReadFile(resource.ApprovalPath)
	if err != nil {
		return nil, nil, err
	}
	approval, err := resource.DecodeApproval(resource.ApprovalPath, data)
	if err != nil || approval.ObservedRevision == "" {
		return approval, nil, err
	}
	if present == nil {
		return nil, nil, fmt.Errorf("the candidate was built with the Receipts of %s, and the observed branch does not exist; propose it again", report.Abbreviate(approval.ObservedRevision))
	}
	if known, err := svc.Environments.Store.History.IsAncestor(ctx, approval.ObservedRevision, present.Revision()); err != nil || !known {
		return nil, nil, cmp.Or(err, fmt.Errorf("the candidate was built with the Receipts of %s, which is not on the observed branch; propose it again", report.Abbreviate(approval.ObservedRevision)))
	}
	seen, err := svc.Environments.Store.SourceSnapshot(ctx, approval.ObservedRevision)
	return approval, seen, err
}

// followUp tries the next level of a change that was approved as a whole.
func (r *replay) followUp(ctx context.Context) (string, error) {
	if r.approval != nil {
		return "", nil
	}
	chain, err := r.svc.OpenChain(ctx, r.scope, r.view)
	if err != nil {
		return "", r.recordFailure(ctx, "the next level of an approved change", err)
	}
	if chain == nil {
		return "", nil
	}
	for _, deploys := range []bool{true, false} {
		a, err := r.svc.ChainApplier(ctx, r.scope, chain, deploys)
		if err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		candidate, err := a.Candidate(ctx, r.view)
		if err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		if err := a.CheckCovered(ctx, r.view, candidate); err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		if ok, err := r.reproduces(ctx, candidate.Edits()); err != nil || ok {
			return fmt.Sprintf("%s of the change that was approved by the merge of %s",
				chain.LevelText(candidate.ChangedUnits()), report.Abbreviate(chain.Merge.Revision())), err
		}
	}
	return "", nil
}

// proposedState loads the candidate's desired state, without Receipts.
func (r *replay) proposedState() (*observed.State, error) {
	return observed.Load(observed.Plane{Revision: r.head.Revision(), Tree: r.head}, observed.Plane{Tree: gitstate.EmptySnapshot()}, r.view.Cache)
}

// reproduces reports whether edits of the base produce the candidate's tree, and records the closest mismatch.
func (r *replay) reproduces(ctx context.Context, edits []gitstate.Edit) (bool, error) {
	made, err := r.svc.Environments.Store.Committer.Draft(ctx, r.view.Desired, publish.Comparable(edits, r.view.Desired, r.head))
	if err != nil {
		return false, err
	}
	if made.TreeID() == r.head.TreeID() {
		return true, nil
	}
	if paths := publish.Differing(r.head, made); r.nearest == nil || len(paths) < len(r.nearest) {
		r.nearest = paths
	}
	return false, nil
}

// recordFailure records the error of a failed attempt and returns nil, so that the search continues. It returns an error
// only for a cancellation or a failed fetch, which abort the check. An attempt without a description (what) is not
// recorded.
func (r *replay) recordFailure(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if fetch := (*transport.FetchError)(nil); errors.As(err, &fetch) {
		return err
	}
	if text := what + ": " + err.Error(); what != "" && len(r.why) < 3 && !slices.Contains(r.why, text) {
		r.why = append(r.why, text)
	}
	return nil
}

// builds reports whether applying the documents of a commit reproduces the candidate. It tries all documents, those
// of the changed Units, those of each partition, and finally the Units that --unit may have selected.
func (r *replay) builds(ctx context.Context, s *environment.Scope, revision string, p apply.Purpose) (bool, error) {
	svc := r.svc
	all, err := svc.Apply.ReadDocuments(ctx, s, apply.Request{Target: s.Target, Authored: true, SourceRevision: revision})
	if err != nil {
		return false, r.recordFailure(ctx, "", err)
	}
	roots := r.changedRoots(all, s)
	files := func(wanted func(name, partition string) bool) []string {
		out := slices.Clone(roots)
		for _, d := range all.Units {
			partition := ""
			if u := r.view.State.Unit(d.Name()); u != nil {
				partition = u.Metadata.Partition()
			}
			if wanted(d.Name(), partition) {
				out = append(out, filepath.Join(svc.Environments.Store.Clone.Root(), filepath.FromSlash(d.File)))
			}
		}
		return out
	}
	attempts := []apply.Request{
		{Authored: true},
		{Files: files(func(name, _ string) bool { return slices.Contains(r.changed, name) })},
	}
	for _, partition := range r.partitions() {
		attempts = append(attempts, apply.Request{Authored: true, Partition: partition}, apply.Request{Partition: partition,
			Files: files(func(name, of string) bool { return of == partition || slices.Contains(r.changed, name) })})
	}
	if r.approval != nil {
		attempts = []apply.Request{svc.approvedRequest(s.Target, r.approval)}
	}
	for _, request := range attempts {
		if !request.Authored && len(request.Files) == 0 && request.Partition == "" {
			continue
		}
		request.Target = s.Target
		request.SourceRevision = revision
		in, err := svc.Apply.ReadDocuments(ctx, s, request)
		if err != nil {
			if err := r.recordFailure(ctx, "", err); err != nil {
				return false, err
			}
			continue
		}
		if ok, err := r.applies(ctx, request, func(request apply.Request) *apply.Applier { return svc.Apply.New(s, request, in, p) }); err != nil || ok {
			return ok, err
		}
	}
	if r.approval != nil {
		return false, nil
	}
	for _, units := range r.selections() { // converge --unit
		ok, err := r.applies(ctx, apply.Request{Target: s.Target, Authored: true, SourceRevision: revision}, func(request apply.Request) *apply.Applier {
			a := svc.Apply.New(s, request, all, p)
			a.Builder.Restrict(units)
			return a
		})
		if err != nil || ok {
			return ok, err
		}
	}
	return false, nil
}

// applies reports whether an Applier reproduces the candidate. It tries the variants that can give different trees:
// apply and converge, which differ only if Units are being deleted, and the behavior of releases up to a7ca6196,
// which moved all Units of a template together.
func (r *replay) applies(ctx context.Context, request apply.Request, newApplier func(apply.Request) *apply.Applier) (bool, error) {
	for _, variant := range []struct{ finishes, moveUnits bool }{{false, false}, {true, false}, {false, true}, {true, true}} {
		if variant.finishes && len(r.view.State.Deleting()) == 0 {
			continue
		}
		if variant.moveUnits && len(r.head.Files(resource.StackTemplatesPath)) == 0 {
			continue
		}
		request.Deploys = variant.finishes
		request.MoveUnits = variant.moveUnits
		candidate, err := newApplier(request).Candidate(ctx, r.view)
		if err != nil {
			if err := r.recordFailure(ctx, "", err); err != nil {
				return false, err
			}
			continue
		}
		for _, d := range candidate.Decisions {
			if d.Err == nil {
				continue
			}
			if err := r.recordFailure(ctx, "apply", d.Err); err != nil {
				return false, err
			}
		}
		if ok, err := r.reproduces(ctx, candidate.Edits()); err != nil || ok {
			return ok, err
		}
	}
	return false, nil
}

// selections returns up to two guesses at the Units that a run selected with --unit. The wide guess has the changed
// Units and all Units of the changed Stacks. The narrow one has only those whose document, waiting reason or Stack
// inputs changed. It must come second and be a subset, because Restrict removes documents for good.
func (r *replay) selections() [][]string {
	before := r.view.State
	wide := slices.Clone(r.changed)
	narrow := slices.Clone(r.changed)
	after, err := r.proposedState()
	if err != nil {
		return [][]string{wide}
	}
	was, _ := before.Roots.All() // the replay reports unreadable roots
	is, _ := after.Roots.All()
	for _, name := range slices.Concat(after.Names(), after.Blocks.Units()) {
		old, next := was["Stack "+resource.StackOf(name)], is["Stack "+resource.StackOf(name)]
		switch {
		case before.Blocks[name] != after.Blocks[name]:
			wide = append(wide, name)
			narrow = append(narrow, name)
		case old == nil || next == nil || old.Blob == next.Blob:
		case stack.IsBound(next.Spec, path.Base(name)) && !stack.SameInputs(old.Spec, next.Spec):
			wide = append(wide, name)
			narrow = append(narrow, name)
		default:
			wide = append(wide, name)
		}
	}
	return slices.CompactFunc([][]string{wide, narrow}, slices.Equal)
}

// changedRoots returns the paths of the authored files of the Stacks and StackTemplates that the candidate changes.
func (r *replay) changedRoots(in *builder.Documents, s *environment.Scope) []string {
	changes := func(collection, name string) bool {
		for _, path := range resource.Representations(collection + "/" + name) {
			was, _ := r.view.Desired.Blob(path)
			if is, _ := r.head.Blob(path); is != was {
				return true
			}
		}
		return false
	}
	var out []string
	add := func(file string) {
		out = append(out, filepath.Join(r.svc.Environments.Store.Clone.Root(), filepath.FromSlash(file)))
	}
	for _, st := range in.Stacks {
		if changes(resource.StacksPath, st.Name) {
			add(st.File)
		}
	}
	given := map[string]bool{}
	for _, dir := range authored.TemplatesOf(s.Project.EnvironmentsPath, s.Environment, s.Project.StackTemplatesPath) {
		templates, err := authored.Documents(in.Source, dir)
		if err != nil {
			return out
		}
		for _, file := range templates {
			if name, _ := authored.Stem(path.Base(file)); !given[name] && changes(resource.StackTemplatesPath, name) {
				given[name] = true
				add(file)
			}
		}
	}
	return out
}

// partitions returns the old and new partitions of the changed Units, sorted.
func (r *replay) partitions() []string {
	var out []string
	after, err := r.proposedState()
	for _, name := range r.changed {
		if u := r.view.State.Unit(name); u != nil {
			out = append(out, r.view.State.Roots.PartitionOf(u))
		}
		if err != nil {
			continue
		}
		if u := after.Unit(name); u != nil {
			out = append(out, after.Roots.PartitionOf(u))
		}
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(p string) bool { return p == "" })
}
