package sourceenv

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
)

// A PlannedPromotion is a promotion that is about to be published. Both environments may have changed since its plan was read.
type PlannedPromotion struct {
	Tracer *Tracer
	Files  *inputs.Comparer
	// Planned, Now and After are the target when the plan was made, at present, and with the promotion.
	Planned, Now, After *EnvironmentState
	// AcceptsReverts is set if the user has named the source's state. Only a rollback then withdraws it.
	AcceptsReverts bool
}

// Drops describes the commits that were deployed to a Unit since the plan and that the promotion would undo. It returns "" if there
// are none. documents are the files that declare the Unit, sorted.
func (w PlannedPromotion) Drops(ctx context.Context, unit string, documents []string) (string, error) {
	if lost, err := w.dropsFiles(ctx, unit); lost != "" || err != nil {
		return lost, err
	}
	now := w.Tracer.reader.Documents(w.Now.documentsOf(unit), documents)
	return w.lost(ctx, now, w.Planned.documentsOf(unit), w.After.documentsOf(unit))
}

// dropsFiles is Drops for the files that a Unit runs.
func (w PlannedPromotion) dropsFiles(ctx context.Context, unit string) (string, error) {
	planned, err := w.Tracer.FilesRunBy(ctx, w.Planned, unit)
	if err != nil {
		return "", err
	}
	now, err := w.Tracer.FilesRunBy(ctx, w.Now, unit)
	if err != nil {
		return "", err
	}
	after, err := w.Tracer.FilesRunBy(ctx, w.After, unit)
	if err != nil {
		return "", err
	}
	for _, f := range now {
		next := VersionOf(f.Inputs, after)
		if next == "" && len(after) > 0 { // the files have moved
			next = after[len(after)-1].Revision()
		}
		lost, err := w.lost(ctx, f.Content(w.Files), VersionOf(f.Inputs, planned), next)
		if lost != "" || err != nil {
			return lost, err
		}
	}
	return "", nil
}

// lost lists the commits that a promotion would undo. For example, a promotion is planned while the target runs commit A, and a hotfix H
// is deployed before it is approved. If the promotion brings a commit without H, H is lost.
//
// planned, now and after are the source commits of the same content in the three states; planned is "" if the target did not have it
// then. A commit is undone if only the history of now has it, and it changed a file that differs again in after.
func (w PlannedPromotion) lost(ctx context.Context, present Content, planned, after string) (string, error) {
	now := present.Commit
	unaffected := now == planned || now == after
	if unaffected || now == "" || after == "" {
		return "", nil
	}
	files, err := present.Changed(ctx, now, after)
	if err != nil {
		return "", err
	}
	known := []string{after}
	if planned != "" {
		gained, err := present.Changed(ctx, planned, now)
		if err != nil {
			return "", err
		}
		files = slices.DeleteFunc(files, func(file string) bool { return !slices.Contains(gained, file) })
		known = append(known, planned)
	}
	if len(files) == 0 {
		return "", nil
	}
	return w.Tracer.reader.Commits(ctx, now, files, known...)
}
