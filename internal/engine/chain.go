package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Behind a change gate Units that read from others come to their documents one after the other, and by default each step is a pull
// request. With gate-covers: chain the first one approves them all: the candidate records (resource.Approval) which documents it is
// made of and with which evidence, and what follows from them is published as the values become known.
//
// Nothing is believed of that record. Before a run goes on it finds the commit that brought the record to the desired branch, makes
// the proposal once more from the same documents and the same evidence, and compares: what somebody changed in the pull request, or
// wrote by hand, is no approval. Then it checks of each Unit that nobody has changed it since.

const (
	coversStep  = "step"
	coversChain = "chain"
)

// GateCoverings are the words for GateCovers.
func GateCoverings() []string { return []string{coversStep, coversChain} }

// checkGateCovers refuses an unknown word.
func checkGateCovers(word string) error {
	if word == "" || slices.Contains(GateCoverings(), word) {
		return nil
	}
	return &UsageError{Message: fmt.Sprintf("--gate-covers is %q; use %s or %s", word, coversStep, coversChain)}
}

// An approvedChange is a change on its way that one merge approved as a whole.
type approvedChange struct {
	approval *resource.Approval
	// blob is the record's.
	blob string
	// merge is the commit that brought it to the desired branch, and before the one that it was merged into, nil for none.
	merge, before *gitstate.Snapshot
	// refused tells that the desired branch takes no direct push, so that what follows is proposed with its proof, once a run.
	refused bool
	// over tells that all of it is published, or that the rest needs an approval of its own.
	over bool
}

// An uncoveredError tells that what comes next is not what was approved.
type uncoveredError struct{ why string }

func (e *uncoveredError) Error() string { return e.why }

func uncovered(format string, arguments ...any) error {
	return &uncoveredError{fmt.Sprintf(format, arguments...)}
}

// recordApproval puts into a candidate what its merge approves, or takes out what an earlier one did.
func (a *applier) recordApproval(p *environment.View, c *desired.Candidate) error {
	current := p.Desired.BlobID(resource.ApprovalPath)
	waits := slices.ContainsFunc(c.Decisions, func(d desired.Decision) bool { return d.Reason != "" && d.Disposition != desired.Untouched })
	switch {
	case waits && a.chain != nil:
		return nil // it is carried as it is
	case waits && p.Gated() && a.Request.GateCovers == coversChain && a.Documents.Revision != "":
		approval := &resource.Approval{SourceRevision: a.Documents.Revision, ObservedRevision: p.Observed.Revision(),
			Partition: a.Request.Partition, Levels: a.levels(c)}
		if len(a.Request.Files) > 0 {
			approval.Files = slices.Sorted(slices.Values(a.Documents.Files()))
		}
		data, err := approval.Encode()
		if err == nil {
			c.Put(resource.ApprovalPath, desired.File{Blob: document.BlobID(data), Content: data})
		}
		return err
	case current != "" && !a.Durable:
		c.Remove(resource.ApprovalPath)
	}
	return nil
}

// levels are the Units that a candidate changes, and below them those that get new values in consequence, as far as one reads from the
// other.
func (a *applier) levels(c *desired.Candidate) [][]string {
	at := map[string]int{}
	for _, name := range c.ChangedUnits() {
		at[name] = 1
	}
	for _, d := range c.Decisions {
		if d.Reason != "" && d.Disposition != desired.Untouched {
			at[d.Unit] = 2
		}
	}
	var levels [][]string
	for _, name := range schedule.New(a.Documents.Producers).Order() {
		for _, producer := range a.Documents.Producers[name] {
			if above := at[producer]; above > 0 && at[name] != 1 {
				at[name] = max(at[name], above+1)
			}
		}
		if at[name] == 0 {
			continue
		}
		for len(levels) < at[name] {
			levels = append(levels, nil)
		}
		levels[at[name]-1] = append(levels[at[name]-1], name)
	}
	for _, name := range c.ChangedUnits() { // those that go are among no documents
		if !a.Documents.Given[name] {
			if len(levels) == 0 {
				levels = append(levels, nil)
			}
			levels[0] = append(levels[0], name)
		}
	}
	for _, level := range levels {
		slices.Sort(level)
	}
	return slices.DeleteFunc(levels, func(level []string) bool { return len(level) == 0 })
}

// openChain is the change that is on its way on a desired branch, nil when there is none; an *uncoveredError says why what is
// recorded there is no approval.
func (e *Engine) openChain(ctx context.Context, s *environment.Scope, p *environment.View) (*approvedChange, error) {
	c, err := e.recordedChain(ctx, p)
	if c == nil || err != nil {
		return nil, err
	}
	if c.before == nil {
		return nil, uncovered("%s was not merged into %s", resource.ApprovalPath, p.Refs.Desired)
	}
	if err := e.proveChain(ctx, s, p, c); err != nil {
		return nil, err
	}
	return c, nil
}

// recordedChain is the change that a desired branch records as approved, nil when it records none. Nothing is proven of it.
func (e *Engine) recordedChain(ctx context.Context, p *environment.View) (*approvedChange, error) {
	blob := p.Desired.BlobID(resource.ApprovalPath)
	if blob == "" {
		return nil, nil
	}
	data, err := p.Desired.ReadFile(resource.ApprovalPath)
	if err != nil {
		return nil, err
	}
	approval, err := resource.DecodeApproval(resource.ApprovalPath, data)
	if err != nil {
		return nil, uncovered("%s", err)
	}
	c := &approvedChange{approval: approval, blob: blob}
	c.merge, c.before, err = e.broughtBy(ctx, p.Desired, resource.ApprovalPath, blob)
	return c, err
}

// tellRecordedChain tells how far an approved change is.
func (e *Engine) tellRecordedChain(ctx context.Context, p *environment.View, run *report.Run) {
	c, err := e.recordedChain(ctx, p)
	if c == nil || err != nil {
		return // the run that carries it on tells what is wrong with it
	}
	text := c.standing(p.State.Blocks)
	run.Problems = append(run.Problems, report.Problem{Severity: report.Notice, Message: text})
	e.emit(report.Note{Word: "CHAIN", Text: text})
}

// broughtBy finds the commit on a branch itself, not on what was merged into it, since which a file is as it is now, and the one
// before; before is nil when the branch began with it.
func (e *Engine) broughtBy(ctx context.Context, head *gitstate.Snapshot, file, blob string) (since, before *gitstate.Snapshot, err error) {
	next := head.Revision()
	err = e.store.History(ctx, next, func(at *gitstate.Snapshot) (bool, error) {
		if at.Revision() != next {
			return true, nil
		}
		if at.BlobID(file) != blob {
			before = at
			return false, nil
		}
		since = at
		if len(at.Parents()) == 0 {
			return false, nil
		}
		next = at.Parents()[0]
		return true, nil
	})
	return since, before, err
}

// proveChain makes the proposal once more that brought the record, and compares.
func (e *Engine) proveChain(ctx context.Context, s *environment.Scope, p *environment.View, c *approvedChange) error {
	heads, err := e.store.Heads(ctx, "")
	if err != nil {
		return err
	}
	branch := e.store.DefaultBranch()
	if heads[branch] == "" {
		return uncovered("the remote does not say which branch has the Project's documents")
	}
	// A commit on any other branch may be anybody's.
	accepted, err := e.store.IsAncestor(ctx, c.approval.SourceRevision, heads[branch])
	if err != nil || !accepted {
		return cmp.Or(ctx.Err(), uncovered("commit %s, whose documents it is made of, is not on %s",
			report.Abbreviate(c.approval.SourceRevision), branch))
	}
	evidence := gitstate.EmptySnapshot()
	if revision := c.approval.ObservedRevision; revision != "" {
		recorded := p.Observed.Revision() != ""
		if recorded {
			recorded, err = e.store.IsAncestor(ctx, revision, p.Observed.Revision())
		}
		if err != nil || !recorded {
			return cmp.Or(ctx.Err(), uncovered("commit %s, whose evidence it is made with, is not on %s",
				report.Abbreviate(revision), p.Refs.Observed))
		}
		if evidence, err = e.store.SourceSnapshot(ctx, revision); err != nil {
			return err
		}
	}
	then, err := e.environments.ReadAt(s, c.before, evidence)
	if err != nil {
		return err
	}
	r := &remaking{engine: e, scope: s, planes: then, head: c.merge, heads: heads, approval: c.approval}
	for _, u := range publish.Units(c.before, editsBetween(c.before, c.merge)) {
		r.changed = append(r.changed, u.Unit)
	}
	for _, attempt := range []func(context.Context) (string, error){r.promotion, r.apply} {
		if made, err := attempt(ctx); err != nil || made != "" {
			return err
		}
	}
	fault := &CandidateContentError{Head: c.merge.Revision(), Base: c.before.Revision(), Paths: r.nearest, Why: r.why}
	return uncovered("what was merged with %s is not what was proposed%s", report.Abbreviate(c.merge.Revision()), fault.difference())
}

// chainApplier applies the documents that were approved.
func (e *Engine) chainApplier(ctx context.Context, s *environment.Scope, c *approvedChange) (*applier, error) {
	snapshot, err := e.store.SourceSnapshot(ctx, c.approval.SourceRevision)
	if err != nil {
		return nil, err
	}
	tree := authored.Follow(snapshot).Of(e.work.Home())
	project, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	then, err := environment.OpenAt(tree, project, s.Environment) // references may read from it, too
	if err != nil {
		return nil, err
	}
	scope := *s
	scope.Project, scope.Configuration = then.Project, then.Configuration
	a, err := e.newApplier(ctx, &scope, e.approvedRequest(s.Target, c.approval))
	if err != nil {
		return nil, err
	}
	a.chain = c
	return a, nil
}

// approvedRequest is the request for the documents of an approval.
func (e *Engine) approvedRequest(target Target, approval *resource.Approval) ApplyRequest {
	r := ApplyRequest{Target: target, SourceRevision: approval.SourceRevision, Partition: approval.Partition,
		Authored: len(approval.Files) == 0, GateCovers: coversChain}
	for _, file := range approval.Files {
		r.Files = append(r.Files, filepath.Join(e.root, filepath.FromSlash(file)))
	}
	return r
}

// checkCovered refuses a candidate that changes what somebody has changed since the approval: of each Unit the document is still that
// of the merge, or what the same documents came to, so that only values from references differ.
func (a *applier) checkCovered(p *environment.View, c *desired.Candidate) error {
	if a.chain == nil {
		return nil
	}
	if p.Desired.BlobID(resource.ApprovalPath) != a.chain.blob {
		return uncovered("another change was merged meanwhile")
	}
	merge := a.chain.merge
	for _, path := range resource.Representations(resource.PromotionStem) {
		if merge.BlobID(path) != p.Desired.BlobID(path) {
			return uncovered("another promotion was recorded meanwhile")
		}
	}
	for _, name := range c.ChangedUnits() {
		var then string
		for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
			then += merge.BlobID(path)
		}
		now, next := p.State.Unit(name), c.Unit(name)
		d, given := c.Decision(name)
		switch {
		case now != nil && now.Blob == then, now == nil && (then == "" || wasMarked(merge, name)):
		case !given || d.Disposition == desired.Marked || now == nil || next == nil || !sameButReferences(d.Declaration, now.Unit, next):
			return uncovered("%s was changed since the merge of %s", name, report.Abbreviate(merge.Revision()))
		}
	}
	return nil
}

// wasMarked tells whether a Unit was marked for deletion at a commit.
func wasMarked(at *gitstate.Snapshot, name string) bool {
	state, err := observed.Load(observed.Plane{Revision: at.Revision(), Tree: at}, observed.Plane{Tree: gitstate.EmptySnapshot()}, nil)
	if err != nil {
		return false
	}
	u := state.Unit(name)
	return u != nil && u.Metadata.Deletion != nil
}

// sameButReferences tells whether two desired documents of one authored Unit differ in nothing but what its references gave.
func sameButReferences(d *desired.Declaration, a, b *resource.Unit) bool {
	if d == nil || a.Kind != b.Kind || a.Metadata.UID != b.Metadata.UID {
		return false
	}
	bare := func(u *resource.Unit) *document.Node {
		return u.Spec.Without("resolvedInputs").Without("materialization")
	}
	if d.Unit == nil {
		return document.Equal(bare(a), bare(b))
	}
	return equalBeside(d.Unit.Spec, bare(a), bare(b))
}

// equalBeside compares two values where the authored one holds no reference.
func equalBeside(written, a, b *document.Node) bool {
	if reference, err := expression.Parse("", written); err == nil && reference != nil {
		return true
	}
	switch {
	case written == nil || a == nil || b == nil || a.Kind != b.Kind || a.Kind != written.Kind:
		return document.Equal(a, b)
	case a.Kind == document.Map:
		if len(a.Fields()) != len(b.Fields()) {
			return false
		}
		return !slices.ContainsFunc(a.Fields(), func(f document.Field) bool {
			return !b.Has(f.Key) || !equalBeside(written.Get(f.Key), f.Value, b.Get(f.Key))
		})
	case a.Kind == document.List && len(a.Items()) == len(b.Items()) && len(a.Items()) == len(written.Items()):
		for i := range a.Items() {
			if !equalBeside(written.Items()[i], a.Items()[i], b.Items()[i]) {
				return false
			}
		}
		return true
	}
	return document.Equal(a, b)
}

// levelText is how far a change is with some Units: "level 2 of 5".
func (c *approvedChange) levelText(units []string) string {
	return fmt.Sprintf("level %d of %d", max(c.approval.LevelOf(units), 1), len(c.approval.Levels))
}

// standing says of a change that is on its way how far it is, by the Units that still wait.
func (c *approvedChange) standing(blocks resource.TransitionBlocks) string {
	done := len(c.approval.Levels)
	var waits []string
	for _, name := range blocks.Units() {
		if level := c.approval.LevelOf([]string{name}); level > 0 {
			done, waits = min(done, level-1), append(waits, name)
		}
	}
	follow := "without another review"
	if c.refused {
		follow = "as pull requests with the proof of their approval"
	}
	return fmt.Sprintf("%d of %d levels of the change that was merged with %s have their documents; %s will follow %s",
		done, len(c.approval.Levels), report.Abbreviate(c.merge.Revision()), wording.List(waits), follow)
}

// protected tells whether a direct push was refused by the branch's protection.
func protected(err error) bool {
	var push *gitstate.PushError
	return errors.As(err, &push) && (push.Kind == gitstate.Protected || push.Kind == gitstate.HookDeclined || push.Kind == gitstate.Denied)
}
