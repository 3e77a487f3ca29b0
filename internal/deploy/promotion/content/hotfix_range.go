package content

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/picks"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The hotfix of a range ships only the change of that range, whose start is its fork point. This file repeats that change on the documents
// and the files that a Unit runs, as picks. hotfix_text.go does so for its template.

func (d *draft) isRange() bool { return d.Selection.Since != "" }

// pickParts is decideParts for a range.
func (h *hotfix) pickParts(ctx context.Context, name string) (*decision, error) {
	r := rootOf(name)
	own, err := h.history.version(ctx, h.origin(name).Document)
	switch {
	case err != nil:
		return nil, err
	case r.settings(own) == nil && r.settings(h.requested) == nil:
		return h.decideParts(ctx, name, h)
	case r.settings(own) == nil:
		return nil, fmt.Errorf("the documents that it runs in %s are not known, so a range cannot be repeated on them; "+
			"release it first, or select other services", h.Target.Environment)
	}
	picked, err := h.pickDocuments(ctx, r, own)
	if err != nil {
		return nil, err
	}
	d := &decision{kept: picked, edited: !sameSettings(r.settings(picked), r.settings(own))}
	if r.settings(picked) == nil { // the range removes or renames the document
		d.kept = nil
	}
	if err := h.decideText(ctx, name, h, d); err != nil {
		return nil, err
	}
	if err := h.pickText(ctx, name, d); err != nil {
		return nil, err
	}
	// The commit of the documents also stands for the template, so that later releases find the fix there.
	if !h.keepsOtherText(d) && sameSettings(r.settings(picked), r.settings(h.requested)) {
		d.kept = nil
	}
	return d, nil
}

// pickDocuments returns the documents own with the range's change of a root and its template. It returns own if there is none.
func (h *hotfix) pickDocuments(ctx context.Context, r root, own *builder.Version) (*builder.Version, error) {
	onto := own.Documents.Revision
	fix, err := h.fixFor(ctx, onto)
	if err != nil {
		return nil, err
	}
	before, err := h.history.version(ctx, fix.Start)
	if err != nil {
		return nil, err
	}
	edited, err := h.changesDocuments(ctx, r, r.former(own), fix.Start)
	if err != nil {
		return nil, err
	}
	var files []string
	if edited {
		files = lists.Union(r.files(own, before, h.requested), r.former(own).files(before), []string{own.Environment.File})
	}
	if sameSettings(r.settings(before), r.settings(own)) { // only comments can conflict
		fix.Whole = slices.Clone(files)
	}
	if s := own.Stack(r.name); r.stack && s != nil {
		changed, err := h.changesText(ctx, s.TemplateName(), h.fork)
		if err != nil {
			return nil, err
		}
		if changed { // pickText decides on its conflicts
			fix.Whole = append(fix.Whole, h.requested.Template(s.TemplateName()).File)
			edited = true
		}
	}
	if !edited {
		return own, nil
	}
	picked, err := fix.Onto(ctx, onto)
	if err != nil {
		return nil, err
	}
	if conflicts := common(picked.Conflicts, files); len(conflicts) > 0 {
		return nil, h.conflict(ctx, conflicts, onto)
	}
	v, err := h.history.version(ctx, picked.Commit)
	if isInvalid := v == nil && err == nil; isInvalid {
		return nil, h.conflict(ctx, lists.Union(files, fix.Whole), onto)
	}
	return v, err
}

// takePickedFiles chooses the files that a Unit has, with the change of the range. It takes the head of the range if that has the same
// files, because a pick cannot be signed.
func (h *hotfix) takePickedFiles(ctx context.Context, u *unit) error {
	head, has, inputs := h.documents.Revision, h.filesRevision(ctx, u), h.inputsOf(u)
	if lost := h.origin(u.formerName()).Files; has == "" && lost != "" {
		return fmt.Errorf("commit %s, which it runs, is lost; push it to a branch again, or release the Unit from %s", report.Abbreviate(lost), h.From.Environment)
	}
	copied, err := h.runningVersion(ctx, u, inputs) // it may run these files in an image of the source
	if err != nil {
		return err
	}
	onto := cmp.Or(has, copied)
	if onto == "" {
		return h.takeGivenFiles(ctx, u, head)
	}
	fix, err := h.fixFor(ctx, onto)
	if err != nil {
		return err
	}
	fixed, err := h.files.Changed(ctx, inputs, fix.Start, head)
	if err != nil {
		return err
	}
	if len(fixed) == 0 && h.canKeep(ctx, u, has) {
		h.keepFiles(u, has)
		return h.checkMoved(ctx, u, has)
	}
	picked, err := fix.Onto(ctx, onto)
	if err != nil {
		return err
	}
	if err := h.checkPicked(ctx, u, onto, picked, fixed); err != nil {
		return err
	}
	if picked.Commit != onto && h.files.Same(ctx, inputs, picked.Commit, head) {
		return h.takeGivenFiles(ctx, u, head)
	}
	if picked.Commit != onto {
		h.result.PickedOnto[u.Name()] = onto
	}
	return h.takeGivenFiles(ctx, u, picked.Commit)
}

// checkPicked refuses a pick that would give a Unit only a part of the fix. fixed are its inputs that the range changes. Besides a conflict,
// that happens if the Unit would not read such a file, as in a module that only unreleased code calls.
func (h *hotfix) checkPicked(ctx context.Context, u *unit, onto string, picked picks.PickedFix, fixed []string) error {
	gained, err := h.files.Changed(ctx, h.inputsOf(u), onto, picked.Commit)
	if err != nil {
		return err
	}
	differing, err := h.files.Changed(ctx, h.inputsOf(u), picked.Commit, h.documents.Revision)
	if err != nil {
		return err
	}
	unread := without(common(fixed, picked.Changed), gained)
	if missing := lists.Union(common(picked.Conflicts, differing), unread); len(missing) > 0 {
		return h.conflict(ctx, missing, onto)
	}
	if !h.files.Exist(ctx, u.Unit.Source(), picked.Commit) {
		return h.conflict(ctx, differing, onto)
	}
	return nil
}

// fixFor returns the part of the range that a commit lacks.
func (h *hotfix) fixFor(ctx context.Context, commit string) (picks.Fix, error) {
	start, err := h.history.changeStart(ctx, commit)
	return picks.Fix{Store: h.reader.Store, Range: gitstate.Range{Since: h.fork, Head: h.documents.Revision}, Start: cmp.Or(start, h.fork)}, err
}

// predatesRange reports whether a root is new to the target, and older than the range. It is unreleased work then, even if the range edits it.
// It returns an error for such a root that renames one of the target, if the fix would be lost with it or the user has selected it.
func (h *hotfix) predatesRange(ctx context.Context, r root) (bool, error) {
	if !h.isRange() || h.inTarget(r) {
		return false, nil
	}
	before, err := h.history.version(ctx, h.fork)
	if r.settings(before) == nil {
		return false, err
	}
	isNeeded := h.Selection.Limited() || !sameSettings(r.settings(before), r.settings(h.requested))
	if former := r.former(h.requested); isNeeded && h.selects(r) && h.inTarget(former) {
		return false, fmt.Errorf("%s still runs %s as %s; release the rename first, or repeat the fix on a branch from before it",
			h.Target.Environment, r.name, former.name)
	}
	return true, nil
}

// A conflictError refuses a range whose change does not apply to the version that the target runs.
type conflictError struct {
	environment string
	files       []string
	// lacking lists the unreleased commits of the files, and may be "". onto is the commit that the target runs.
	lacking, onto string
}

func (e *conflictError) Error() string {
	problem := fmt.Sprintf("the range does not apply to the version of %s that %s runs", wording.Some(e.files, 5), e.environment)
	remedy := fmt.Sprintf("repeat the fix on a branch from commit %s (git fetch origin %s)", report.Abbreviate(e.onto), e.onto)
	if e.lacking == "" {
		return problem + "; " + remedy
	}
	return fmt.Sprintf("%s, which lacks %s; ship the commits that it needs first, or %s", problem, e.lacking, remedy)
}

// conflict returns the *conflictError for some sorted files of the commit onto.
func (h *hotfix) conflict(ctx context.Context, files []string, onto string) error {
	lacking, err := h.promotions.Commits(ctx, h.fork, files, onto)
	if unreachable(ctx, err) {
		return err
	}
	return &conflictError{environment: h.Target.Environment, files: files, lacking: lacking, onto: onto}
}
