package changegate

import (
	"context"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// builds reports whether applying the documents of a commit reproduces the candidate. The run may have been given only some
// of them, or others than the environment's own.
func (r *replay) builds(ctx context.Context, s *environment.Scope, revision string, p apply.Purpose) (bool, error) {
	if r.approval != nil { // the record names its documents, so no guess is needed
		return r.buildsRequest(ctx, s, revision, r.op.approvedRequest(s.Target, r.approval), p)
	}
	if ok, err := r.buildsFromOwn(ctx, s, revision, p); err != nil || ok {
		return ok, err
	}
	return r.buildsFromFiles(ctx, s, revision, p)
}

// buildsFromOwn tries the environment's own documents: the likely requests, and then the Units that --unit may have selected.
func (r *replay) buildsFromOwn(ctx context.Context, s *environment.Scope, revision string, p apply.Purpose) (bool, error) {
	whole := apply.Request{Target: s.Target, Authored: true, SourceRevision: revision}
	all, err := r.op.Apply.Builder.Read(ctx, s, whole)
	if err != nil {
		return false, r.recordFailure(ctx, "", err)
	}
	for _, request := range r.likelyRequests(all, s) {
		if !request.Authored && len(request.Files) == 0 && request.Partition == "" {
			continue
		}
		if ok, err := r.buildsRequest(ctx, s, revision, request, p); err != nil || ok {
			return ok, err
		}
	}
	return r.buildsSelection(ctx, s, whole, all, p)
}

// buildsRequest reports whether the documents that a request selects at a commit reproduce the candidate.
func (r *replay) buildsRequest(ctx context.Context, s *environment.Scope, revision string, request apply.Request, p apply.Purpose) (bool, error) {
	request.Target = s.Target
	request.SourceRevision = revision
	in, err := r.op.Apply.Builder.Read(ctx, s, request)
	if err != nil {
		return false, r.recordFailure(ctx, "", err)
	}
	return r.applies(ctx, s, request, in, p)
}

// buildsSelection reports whether converge --unit reproduces the candidate from the documents of a request.
func (r *replay) buildsSelection(ctx context.Context, s *environment.Scope, request apply.Request, in *builder.Documents,
	p apply.Purpose) (bool, error) {
	for _, units := range r.selections() {
		if ok, err := r.applies(ctx, s, request, in.Restrict(units), p); err != nil || ok {
			return ok, err
		}
	}
	return false, nil
}

// likelyRequests guesses which of a commit's documents the run was given: all of them, or only the files of the changed
// resources. It repeats both guesses for each partition of a changed Unit, with the files of that partition's Units.
func (r *replay) likelyRequests(all *builder.Documents, s *environment.Scope) []apply.Request {
	roots := r.changedRoots(all, s)
	files := func(wanted func(name, partition string) bool) []string {
		out := slices.Clone(roots)
		for _, d := range all.Units {
			partition := ""
			if u := r.view.State.Unit(d.Name()); u != nil {
				partition = u.Metadata.Partition()
			}
			if wanted(d.Name(), partition) {
				out = append(out, d.File)
			}
		}
		return r.op.absolute(out)
	}
	attempts := []apply.Request{
		{Authored: true},
		{Files: files(func(name, _ string) bool { return slices.Contains(r.changed, name) })},
	}
	for _, partition := range r.partitions() {
		attempts = append(attempts, apply.Request{Authored: true, Partition: partition}, apply.Request{Partition: partition,
			Files: files(func(name, of string) bool { return of == partition || slices.Contains(r.changed, name) })})
	}
	return attempts
}

// applies reports whether applying some documents reproduces the candidate. It tries apply, and also converge if Units are being deleted,
// because only then do their trees differ.
func (r *replay) applies(ctx context.Context, s *environment.Scope, request apply.Request, in *builder.Documents, p apply.Purpose) (bool, error) {
	for _, deploys := range []bool{false, true} {
		if deploys && len(r.view.State.Deleting()) == 0 {
			continue
		}
		request.Deploys = deploys
		candidate, err := r.op.Apply.New(s, request, in, p).Candidate(ctx, r.view)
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

// selections returns up to two guesses at the Units that a run selected with --unit. Both have the Units whose document or
// reason for waiting changed. For the Stacks that the candidate changes, the wide guess adds all their Units. The narrow one
// adds a Unit only if the Stack's own inputs changed and the Unit was resolved with the new ones.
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
		old, next := was.Stack(resource.StackOf(name)), is.Stack(resource.StackOf(name))
		switch {
		case before.Blocks[name] != after.Blocks[name]:
			wide = append(wide, name)
			narrow = append(narrow, name)
		case old == nil || next == nil || old.Blob == next.Blob: // the Unit is not in a changed Stack
		case stack.IsBound(next.Spec, path.Base(name)) && !stack.SameInputs(old.Spec, next.Spec):
			wide = append(wide, name)
			narrow = append(narrow, name)
		default:
			wide = append(wide, name)
		}
	}
	return slices.CompactFunc([][]string{wide, narrow}, slices.Equal)
}

// changedRoots returns the authored files of the Stacks and StackTemplates that the candidate changes.
func (r *replay) changedRoots(in *builder.Documents, s *environment.Scope) []string {
	changes := func(collection, name string) bool {
		for _, path := range resource.Representations(collection + "/" + name) {
			if r.head.BlobID(path) != r.view.Desired.BlobID(path) {
				return true
			}
		}
		return false
	}
	var out []string
	for _, st := range in.Stacks {
		if !changes(resource.StacksPath, st.Name) {
			continue
		}
		if st.IsListed() {
			out = append(out, authored.StacksBeside(st.File))
		} else {
			out = append(out, st.File)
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
				out = append(out, file)
			}
		}
	}
	return out
}

// partitions returns the old and new partitions of the changed Units, and those of the changed Stacks and templates, sorted.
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
	if err == nil {
		for _, root := range changedRootsOf(r.view.State, after) { // all Units of a new Stack may be waiting
			out = append(out, root.Metadata.Partition())
		}
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), func(p string) bool { return p == "" })
}
