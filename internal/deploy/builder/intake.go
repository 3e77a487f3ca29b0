// Package builder takes in the documents of one apply, and makes the candidate that they come to: it reads them, acquires templates, projects
// Stacks, surveys the sources, and says what stands against publishing them. It publishes nothing and runs no driver.
//
// Its central idea is that a run reads its documents once, and builds on whatever state the environment is in by then: an Intake is asked
// for a candidate as often as new evidence asks for one.
package builder

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Request says which documents to take in (chapter B), and what may be done for their sake.
type Request struct {
	environment.Target
	// Files are paths of documents and directories, or "-" for standard input.
	Files []string
	// Authored adds the environment's own units and stacks directories to Files, and the StackTemplates of those Stacks.
	Authored bool
	// SourceRevision is a git revision to read everything from; "" reads the worktree.
	SourceRevision string
	// Partition is the partition that the documents are all of; "" is none.
	Partition string
	// AllowOlderSource applies a source revision that is older than what is applied.
	AllowOlderSource bool
	// AllowEmpty deletes all members of Partition when there are no documents.
	AllowEmpty bool
	// AllowUnpushed publishes what was made of a commit, or of documents, that the remote does not have.
	AllowUnpushed bool
	// ForcedBranch is the branch that a push set back to SourceRevision, "" for none: as long as it is there, that is
	// applied although it is older.
	ForcedBranch string
	// LiftHold applies although a rollback holds what changes, and lifts that hold.
	LiftHold bool
	// GateCovers is what the merge of a proposal approves: "chain" is also what follows from the same documents as values become known,
	// "step" or "" the proposal alone. Without a change gate it means nothing.
	GateCovers string
	// Dry resolves with fallbacks and publishes nothing.
	Dry bool
	// Stranger says why the documents are a stranger's, "" when they are not: then no other repository is asked for their sake.
	Stranger string
}

// WholeEnvironment tells whether a request is about all documents of its environment.
func (r Request) WholeEnvironment() bool {
	return r.Authored && r.Partition == "" && len(r.Files) == 0
}

// A Reader is where documents are read, and with what.
type Reader struct {
	Store        *gitstate.Store
	Environments *environment.Repository
	Surveys      *ownership.Surveys
	Drivers      driver.Registry
	// Effects renders payloads.
	Effects *runner.Executor
	Masker  *driver.Masker
	Emit    func(report.Event)
	// Root is the worktree's directory, and Work the files in it; Directory is what relative paths start at.
	Root, Directory string
	Work            *authored.Tree
	Stdin           io.Reader
	// Worktree lists the worktree's non-ignored files.
	Worktree func(context.Context) (source.Tree, error)
	// Commit is the one that the workflow runs on, "" outside of one: the remote has it, or had it.
	Commit string

	// warned is the set of findings that were emitted.
	warned sync.Map
}

func (r *Reader) promotions() promotion.Reader { return promotion.Reader{Store: r.Store, Emit: r.Emit} }

// Promoting is the promotion that an Intake is made for.
type Promoting struct {
	// From is the state that fromPromotion reads.
	From *desired.Promotion
	// Document is what the Promotion document says.
	Document *document.Node
}

// An Intake builds the candidates of one request.
type Intake struct {
	*Reader
	Scope     *environment.Scope
	Request   Request
	Documents *Documents
	// Promoting is nil but for a promotion.
	Promoting *Promoting

	// Foretold is what plans know of producers' results; nil outside of a plan. Changed are the Units of which it tells something else
	// since the last candidate.
	Foretold func(unit string) (expression.Evidence, bool)
	Changed  []string
	// FinishesDeletions tells that the run carries deletions out, so that a document of a Unit that is being deleted waits.
	FinishesDeletions bool
	// Proposed are the StackTemplates of a candidate that is made again, by name; nil else.
	Proposed map[string]*observed.Root
	// Durable tells that there are no documents, and that the desired Stacks get on: all, or those of the partition Only.
	Durable bool
	Only    string

	// Older is what the run goes back behind on purpose.
	Older Older
	// TemplatesTold is what was told of changed templates, nil before.
	TemplatesTold []report.Problem

	// assumed are values that a plan assumes; nil outside of approximate plans.
	assumed  desired.Assumed
	recorded promotion.Recorded
	hasher   *source.Hasher
	hashes   *desired.InputHashes
	usable   map[string]bool
	// reviewed reports whether the documents passed review.
	reviewed bool
	// pushed tells that what is applied is known to be on the remote.
	pushed bool
	// surveyed is what surveys say of the documents, by name, nil before anybody looked.
	surveyed     map[string]driver.Survey
	surveyFaults error
	// rendered keeps payloads over several builds, nil before the first one.
	rendered *runner.Renderer
	// claimsChecked are the desired heads on which the documents' claims were found to be theirs alone; others are the
	// claimants of other environments.
	claimsChecked map[string]bool
	claimsState   *observed.State
	others        []*ownership.Claimant
	othersRead    bool
	// seen is the state as this run saw or left it last, nil before it looked.
	seen *observed.State
	// last is the candidate that was built last, nil before the first.
	last *desired.Candidate
	// projection are the Stacks of the request as they were projected last, and projectedFor the state of the roots then.
	projection   *desired.Projection
	projectedFor string
	// recordedPromotions are those that contexts of Stacks record, opened, by the digest of the document.
	recordedPromotions map[string]*desired.Promotion
}

// New is for documents that were read. promoting is nil but for a promotion.
func (r *Reader) New(s *environment.Scope, request Request, documents *Documents, promoting *Promoting) *Intake {
	return &Intake{Reader: r, Scope: s, Request: request, Documents: documents, Promoting: promoting,
		recorded: promotion.NewRecorded(documents.Declarations), hasher: &source.Hasher{}, hashes: &desired.InputHashes{},
		usable: map[string]bool{}}
}

// Build makes the candidate for an environment as it is.
func (a *Intake) Build(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	candidate, err := a.buildCandidate(ctx, view)
	if err := a.review(ctx, view, err); err != nil {
		return nil, err
	}
	return candidate, nil
}

func (a *Intake) buildCandidate(ctx context.Context, p *environment.View) (*desired.Candidate, error) {
	promoted, err := a.promoted(ctx, p)
	if err != nil {
		return nil, err
	}
	projection, err := a.project(ctx, p)
	if err != nil {
		return nil, err
	}
	surveyed := a.startSurvey(ctx) // beside the build, of which one CPU does the larger part
	candidate, err := desired.Build(ctx, desired.Input{
		Project:        a.Scope.Project.Project,
		Environment:    a.Scope.Configuration,
		Declarations:   a.Documents.Declarations,
		Projection:     projection,
		Source:         a.Documents.Index,
		SourceRevision: a.Documents.Revision,
		Sources:        a.Surveys.Index,
		Materializer:   a.renderer(),
		Hasher:         a.hasher,
		InputHashes:    a.hashes,
		State:          p.State,
		Usable:         a.revisionUsable,
		Beside:         a.besideChanged,
		Partition:      a.Request.Partition,

		FinishesDeletions: a.FinishesDeletions,
		Runnable: func(d *desired.Declaration, marked bool) error {
			_ = surveyed() // its faults are told below
			return a.runnable(d, marked)
		},

		Dry:       a.Request.Dry,
		DryPlan:   a.Request.Dry,
		Promotion: promoted,
		Foretold:  a.Foretold,
		Assumed:   a.assumed,
		Previous:  a.last,
		Changed:   a.Changed,
	})
	a.last, a.Changed = candidate, nil
	if err = errors.Join(err, surveyed()); err != nil && projection != nil {
		return nil, desired.Once(err)
	}
	if err == nil {
		err = a.checkClaims(ctx, p, candidate)
	}
	if err != nil {
		return nil, err
	}
	p.Cache.Know(candidate)
	return candidate, nil
}

// Assume has the next candidates made with some values assumed where they are not known.
func (a *Intake) Assume(values desired.Assumed) { a.assumed, a.last = values, nil }

// promoted is what fromPromotion reads: the promotion that is being made, else the one that the desired ref records.
func (a *Intake) promoted(ctx context.Context, p *environment.View) (*desired.Promotion, error) {
	if a.Promoting != nil {
		return a.Promoting.From, nil
	}
	return a.recorded.Load(ctx, a.promotions(), p.Desired)
}

// revisionUsable tells whether a Unit may stay pinned to revision (chapter B, 3.4 step 6).
func (a *Intake) revisionUsable(ctx context.Context, revision string) (bool, error) {
	if revision == a.Documents.Revision {
		return true, nil
	}
	if usable, known := a.usable[revision]; known {
		return usable, nil
	}
	var usable bool
	var err error
	if a.Scope.Project.SourceRevisionPolicy.UnavailableWhen == resource.Missing {
		_, resolveErr := a.Store.SourceSnapshot(ctx, revision)
		usable = resolveErr == nil
	} else {
		usable, err = a.Store.IsAncestor(ctx, revision, a.Documents.Revision)
	}
	if err != nil {
		return false, err
	}
	a.usable[revision] = usable
	return usable, nil
}
