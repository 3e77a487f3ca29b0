package content

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A setting is a patch with --settings. It releases the target's own changes, and keeps the content that the target
// shares with the source.
//
// In this file, has is the commit of the files that a Unit has in the target, and given is the commit from which the request takes them.
// A Unit's own files are the input files that its counterpart does not use.
type setting struct {
	*patch
	// stranded are the edits of own files that the setting cannot bring.
	stranded []strandedEdit
}

func (s *setting) chooseDocuments(ctx context.Context) error {
	if err := s.readRequest(ctx); err != nil {
		return err
	}
	decide := func(ctx context.Context, name string) (*decision, error) { return s.decideParts(ctx, name, s) }
	if err := s.compose(ctx, s.patchedUnits(), decide); err != nil {
		return err
	}
	return s.chooseTemplates(ctx, s.chooseText)
}

func (s *setting) forkFrom(ctx context.Context, commit string) (fork string, older bool, err error) {
	fork, err = s.history.mergeBase(ctx, commit)
	return fork, fork == s.documents.Revision, err
}

// bringsText reports whether only the target uses a template.
func (s *setting) bringsText(_ context.Context, _ string, t *desired.TemplateInput, _ *observed.Root) (bool, error) {
	if t.Spec.Has("source") {
		return s.ownsTemplate(t), nil
	}
	shared, err := s.storedInSource(t)
	return shared == nil, err
}

// chooseText gives a template the text that its Units keep. A template that is new to the target is promoted as usual.
func (s *setting) chooseText(ctx context.Context, t *desired.TemplateInput) error {
	kept := s.keptTexts[t.Name]
	if kept == nil {
		return s.takeProvenText(ctx, t)
	}
	s.keepText(t, kept)
	return nil
}

func (s *setting) chooseFiles(ctx context.Context, u *unit, pending string) error {
	if err := s.takeFiles(ctx, u, pending); err != nil || u.omitted || u.skipped != "" {
		return err
	}
	return s.complete(ctx, u)
}

// takeFiles chooses the files of a Unit in a setting. A Unit that the target does not have yet is promoted as usual if the
// user has named it, or if only the target has its document. Otherwise a new service is left out.
func (s *setting) takeFiles(ctx context.Context, u *unit, pending string) error {
	exists := u.current != nil || s.Target.State.Blocks[u.Name()] != ""
	has := s.filesRevision(ctx, u)
	newService := !exists && u.counterpart != nil && !s.inTarget(rootOf(u.Name()))
	switch {
	case newService && !s.Selection.Limited():
		u.omitted = true
		return nil
	case exists && u.Unit.Source() == nil:
		u.choice.Unproven = s.origin(u.formerName()).Unproven
		return nil
	case has == "" && s.origin(u.formerName()).Unproven != "":
		return fmt.Errorf("commit %s, which has its hotfix, is lost; push it to a branch again, or release the Unit from %s",
			report.Abbreviate(s.origin(u.formerName()).Files), s.From.Environment)
	}
	needsSourceFiles := has == "" || u.FixedSource
	if needsSourceFiles {
		return s.chooseProvenFiles(ctx, u, pending)
	}
	hotfix := HotfixRemedy(cmp.Or(s.origin(u.formerName()).Document, has))
	if pending != "" && s.moves(u) {
		u.skipped = fmt.Sprintf("its kind or directory has changed since its last release to %s; to change a setting, release it first, or %s",
			s.Target.Environment, hotfix)
		return nil
	}
	s.keepFiles(u, has)
	if err := s.takeOwnFiles(ctx, u, has, pending != ""); err != nil {
		return err
	}
	if !u.newFiles && !s.canKeep(ctx, u, has) {
		u.skipped = fmt.Sprintf("its document names shared files that it does not run; release them from %s, or %s", s.From.Environment, hotfix)
	}
	return nil
}

// takeOwnFiles applies a setting to the files that only the target uses. For example, a setting brings a change of values-prod.yaml, but
// not a change of the chart that staging uses too.
//
// All files of a Unit come from one commit. So takeOwnFiles searches the history of the request for a commit that has the request's
// version of the Unit's own files, and the same shared files as has. It does nothing while the counterpart is pending and unknown,
// because every file may then be shared.
func (s *setting) takeOwnFiles(ctx context.Context, u *unit, has string, pending bool) error {
	given := s.requestedRevision(u)
	differing, err := s.files.Changed(ctx, s.inputsOf(u), has, given)
	if err != nil || len(differing) == 0 {
		return err
	}
	if pending && u.counterpart == nil {
		return nil
	}
	shared, err := s.sharedChanges(ctx, u, has, given)
	if err != nil {
		return err
	}
	base, err := s.history.mergeBase(ctx, has)
	if err != nil {
		return err
	}
	own := without(differing, shared)
	edited, err := s.editedFiles(ctx, u, own, cmp.Or(base, has), has)
	if err != nil || len(edited) == 0 {
		return err
	}
	if err := s.checkOwnHotfix(ctx, u, own, cmp.Or(base, has), has); err != nil {
		return err
	}
	hasOnlyOwnChanges := func(at *gitstate.Snapshot) (bool, error) {
		changed, err := s.files.Changed(ctx, s.inputsOf(u), has, at.Revision())
		if err != nil || len(without(changed, own)) > 0 {
			return false, err
		}
		missing, err := s.files.Changed(ctx, s.inputsOf(u), at.Revision(), given)
		return len(common(own, missing)) == 0, err
	}
	found, err := s.history.search(ctx, given, base, differing, hasOnlyOwnChanges)
	if err != nil {
		return err
	}
	older, err := s.goesBack(ctx, found, has)
	if err != nil {
		return err
	}
	if found == "" || older {
		return s.strand(ctx, u, edited, shared, base)
	}
	u.choice.Revision = found
	u.newFiles = true
	return nil
}

// editedFiles returns those of some own files that the request has edited since the fork point base. They all differ from those at has,
// so a hotfix has changed any that is as it was at base. The request has restored such a file if its history has the edit of that hotfix.
func (s *setting) editedFiles(ctx context.Context, u *unit, own []string, base, has string) ([]string, error) {
	given := s.requestedRevision(u)
	changed, err := s.files.Changed(ctx, s.inputsOf(u), base, given)
	if err != nil {
		return nil, err
	}
	edited := common(own, changed)
	for _, file := range without(own, changed) {
		unmerged, err := s.promotions.Unmerged(ctx, s.promotions.Documents(has, []string{file}), given)
		if err != nil {
			return nil, err
		}
		if unmerged == "" {
			edited = lists.Union(edited, []string{file})
		}
	}
	return edited, nil
}

// goesBack reports whether the commit found, which may be "", would be refused for being older than has.
func (s *setting) goesBack(ctx context.Context, found, has string) (bool, error) {
	if found == "" || s.Trial.Request.AllowOlderSource {
		return false, nil
	}
	return s.reader.Store.History.IsAncestor(ctx, found, has)
}

// checkOwnHotfix refuses a setting that would undo a hotfix of the files that only the target uses.
func (s *setting) checkOwnHotfix(ctx context.Context, u *unit, own []string, base, has string) error {
	fixed, err := s.files.Changed(ctx, s.inputsOf(u), base, has)
	if fixed = common(own, fixed); err != nil || len(fixed) == 0 {
		return err
	}
	known, err := s.history.startedFrom(ctx, has, fixed, func(at *gitstate.Snapshot) (bool, error) {
		changed, err := s.files.Changed(ctx, s.inputsOf(u), has, at.Revision())
		return len(common(fixed, changed)) == 0, err
	})
	if err != nil || known {
		return err
	}
	return s.mergeError("files", has)
}

// HotfixRemedy returns the advice for a change that cannot be promoted as a setting. commit is the one to start from.
func HotfixRemedy(commit string) string {
	return fmt.Sprintf("make that change on a branch from commit %s, and promote the branch with --hotfix", report.Abbreviate(commit))
}

func (s *setting) finish(ctx context.Context) error {
	if len(s.stranded) > 0 {
		return s.strandedError()
	}
	return describe(ctx, s.draft, func(ctx context.Context, u *unit) (string, error) {
		commits, _, err := s.heldBack(ctx, u)
		return commits, err
	})
}
