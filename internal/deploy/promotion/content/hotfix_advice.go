package content

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A plain revision means all of that commit. If that includes unreleased commits of the source branch, the user may have meant only its own
// change. This file guesses the range of that change, which is only ever printed.

// adviseRange returns the note with that range, or none.
func (h *hotfix) adviseRange(ctx context.Context) ([]report.Note, error) {
	mainline := h.Target.Rules.MainlineHead()
	if h.isRange() || h.fork == "" || mainline == "" {
		return nil, nil
	}
	own := gitstate.Range{Head: h.documents.Revision}
	var err error
	if own.Since, err = ownChangeStart(ctx, h.reader.Store.History, own.Head, mainline); own.Since == "" || err != nil {
		return nil, err
	}
	for _, name := range h.result.Patched {
		brings, err := h.bringsCommitsUpTo(ctx, h.units[name], own.Since)
		if err != nil {
			return nil, err
		}
		if brings {
			return []report.Note{report.Notef("NOTE", "this hotfix also brings unreleased commits up to %s; to ship only the later ones, name the range %s",
				report.Abbreviate(own.Since), own)}, nil
		}
	}
	return nil, nil
}

// bringsCommitsUpTo reports whether a Unit gets changes of its files or documents from the history of a commit.
func (h *hotfix) bringsCommitsUpTo(ctx context.Context, u *unit, commit string) (bool, error) {
	has := h.origin(u.formerName())
	fork, err := h.forkBefore(ctx, has.Files, commit)
	if err != nil {
		return false, err
	}
	if fork != "" && u.newFiles && !h.files.Same(ctx, h.inputsOf(u), fork, commit) && !h.files.Same(ctx, h.inputsOf(u), has.Files, commit) {
		return true, nil
	}
	if d := h.decisions[u.Name()]; d == nil || !d.edited {
		return false, nil
	}
	if fork, err = h.forkBefore(ctx, has.Document, commit); fork == "" || err != nil {
		return false, err
	}
	return h.declarationDiffers(ctx, rootOf(u.Name()), fork, commit)
}

// forkBefore returns the merge base of the hotfix and the commit has, if it precedes another commit. Otherwise it returns "".
func (h *hotfix) forkBefore(ctx context.Context, has, other string) (string, error) {
	fork, err := h.history.mergeBase(ctx, has)
	if fork == "" || fork == other {
		return "", err
	}
	if precedes, err := h.reader.Store.History.IsAncestor(ctx, fork, other); !precedes {
		return "", err
	}
	return fork, nil
}

// ownChangeStart returns the commit at which the own change of head begins, or "". For a commit of the mainline, that change is its merge.
// For any other it is the commits that the mainline lacks, or lacked before it merged them.
func ownChangeStart(ctx context.Context, history *gitstate.History, head, mainline string) (string, error) {
	if fork, err := history.MergeBase(ctx, head, mainline); fork != head || err != nil {
		return fork, err
	}
	var merge, before string
	err := history.Log(ctx, mainline, func(c gitstate.LogEntry) (bool, error) {
		if merge == "" {
			if mergedEarlier, err := history.IsAncestor(ctx, head, c.Parent); mergedEarlier || err != nil {
				return mergedEarlier, err
			}
			merge = c.Revision
		}
		before = c.Parent
		return merge == head && history.RebasedTogether(before, head), nil
	})
	if err != nil || before == "" {
		return "", err
	}
	return history.MergeBase(ctx, head, before)
}
