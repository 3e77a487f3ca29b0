package guard

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Without promote: proven, a promotion and a converge take all files from one commit. That commit lacks a hotfix which was never merged.
// A proven promotion leaves such a service out instead.

// KeepsHotfixes refuses a candidate for a promoted environment if the files of a Unit have changes that its new commit lacks. It only
// warns in a plan or a dry run, under promote: head, and if the request has AllowOlderSource.
func (g *Guards) KeepsHotfixes(ctx context.Context, view *environment.View, built builder.Result) error {
	b := built.Builder()
	isPromoted := b.Promoting != nil || view.IsPromoted()
	isJudged := built.Documents.FromDesiredState || view.Replayed != nil || g.Older.Than != ""
	if built.Candidate == nil || !isPromoted || isJudged {
		return nil
	}
	policy, err := view.Rules.Policy()
	if err != nil || policy.Proven() {
		return err
	}
	losing, err := g.losingFiles(ctx, view, built)
	if err != nil {
		return err
	}
	for _, commits := range slices.Sorted(maps.Keys(losing)) {
		units := losing[commits]
		switch refusal := explainKeptHotfix(view.Environment, units, commits); {
		case !policy.RefusesUntested(), b.Request.AllowOlderSource:
			g.warnOnce(droppedNote(view.Environment, units, commits))
		case previews(b):
			g.warnOnce(refusal.Note("DROPS"))
		default:
			return refusal.Err()
		}
	}
	return nil
}

func explainKeptHotfix(environment string, units []string, commits string) *report.Explanation {
	return report.Explain("`%s` does not get the new files of %s, because they lack commits that it has now", environment, report.Names(units)).
		Quoting(commits).Advising("to keep them, merge them first").
		Advising("to drop them, or if they were merged in another form, use %s once", report.Option("allow-older-source"))
}

// losingFiles returns the Units whose files have changes that the candidate lacks, by the list of those commits.
func (g *Guards) losingFiles(ctx context.Context, view *environment.View, built builder.Result) (map[string][]string, error) {
	b := built.Builder()
	change := sourceenv.Change{Target: view, Candidate: built.Candidate, Specification: built.Documents.Revision}
	replacements := change.Replacements(ctx, b.Comparer())
	losing := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(replacements)) {
		if b.Promoting == nil && built.FinishesPromotion(view, name) {
			continue
		}
		commits, err := g.lostBy(ctx, view, built, replacements[name])
		if err != nil {
			return nil, err
		}
		if commits != "" {
			losing[commits] = append(losing[commits], name)
		}
	}
	return losing, nil
}

// lostBy lists the commits whose changes a replacement removes, or returns "". A planned branch may be behind the source branch, and its
// merge would lose none of that branch's changes.
func (g *Guards) lostBy(ctx context.Context, view *environment.View, built builder.Result, r sourceenv.Replacement) (string, error) {
	b := built.Builder()
	if r.Gets == built.Documents.Revision {
		if contained, err := g.ancestryOf(built).contains(ctx, r.Has.Commit); contained || err != nil {
			return "", err
		}
	}
	commits, err := g.commits.Lacking(ctx, r.Has, r.Gets)
	plansDocuments := b.Promoting == nil && b.Request.Dry
	if commits == "" || err != nil || !plansDocuments {
		return commits, err
	}
	return g.commits.Lacking(ctx, r.Has, view.Rules.MainlineHead())
}

// previews reports whether the request publishes nothing.
func previews(b *builder.Builder) bool {
	return b.Request.Dry || (b.Promoting != nil && b.Promoting.Preview)
}
