package proven

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// This file chooses the commit from which each Unit of the target takes its input files. A Unit's counterpart is the corresponding Unit
// of the source environment, and its shared files are the input files that both have. Those are proven only in the version that the
// counterpart runs.

// chooseFiles chooses the commit of a Unit's files, or skips the Unit.
func (c *chooser) chooseFiles(ctx context.Context, u *unit) error {
	pending := c.findCounterpart(ctx, u)
	if !c.isPatch() {
		return c.chooseProvenFiles(ctx, u, pending)
	}
	choose := c.chooseSettingFiles
	if c.Selection.Hotfix {
		choose = c.chooseHotfixFiles
	}
	if err := choose(ctx, u, pending); err != nil || u.omitted || u.skipped != "" {
		return err
	}
	if err := c.proveText(ctx, u); err != nil {
		return err
	}
	return c.completePatch(u)
}

// chooseProvenFiles chooses the files that the source runs. It skips the Unit if pending, the result of findCounterpart, is set.
func (c *chooser) chooseProvenFiles(ctx context.Context, u *unit, pending string) error {
	switch {
	case pending != "":
		u.skipped = pending
		return nil
	case u.Unit.Source() == nil:
		return nil
	case u.FixedSource:
		return c.takeGivenFiles(ctx, u, c.requestedRevision(u))
	}
	u.needsProof = true
	return c.takeProvenFiles(ctx, u)
}

// takeProvenFiles chooses a commit at which the shared files are those that the counterpart runs. It tries the commit of the
// documents, then the Unit's current commit, and then the counterpart's.
func (c *chooser) takeProvenFiles(ctx context.Context, u *unit) error {
	revisions := []string{c.requestedRevision(u)}
	if current := c.currentRevision(ctx, u); current != "" && c.files.Exist(ctx, u.Unit.Source(), current) {
		revisions = append(revisions, current)
	}
	for _, revision := range revisions {
		u.choice.Revision = revision
		if unproven, err := c.unprovenFiles(ctx, u, revision); err != nil || len(unproven) == 0 {
			return err
		}
	}
	// Only a Unit whose counterpart has files can have unproven ones, so the counterpart is not nil here.
	u.choice.Revision = u.counterpart.Source().Revision
	if !c.files.Exist(ctx, u.Unit.Source(), u.choice.Revision) {
		u.skipped = fmt.Sprintf("%s runs commit %s, which does not have all of its inputs", c.From.Environment, report.Abbreviate(u.choice.Revision))
	}
	return nil
}

// takeGivenFiles chooses a commit that the user has given, as a hotfix or as a revision in the documents, whether or not the source has
// run it. If the source has not, the Unit is marked as unproven. A Unit that already has the same files keeps its commit.
func (c *chooser) takeGivenFiles(ctx context.Context, u *unit, revision string) error {
	has := c.filesRevision(ctx, u)
	sameInputs := c.canKeep(ctx, u, has)
	if sameInputs && c.files.Same(ctx, c.inputsOf(u), has, revision) {
		c.keepFiles(u, has)
		return nil
	}
	u.choice.Revision = revision
	u.newFiles = true
	unproven, err := c.unprovenFiles(ctx, u, revision)
	if err != nil {
		return err
	}
	if len(unproven) > 0 {
		u.choice.Unproven = fmt.Sprintf("%s has not run %s of commit %s", c.From.Environment, wording.Some(unproven, 5), report.Abbreviate(revision))
		return nil
	}
	// The counterpart runs the shared files. It must also be clean, unless the Unit has those files already.
	if !sameInputs {
		u.needsProof = true
		return nil
	}
	shared, err := c.sharedChanges(ctx, u, has, revision)
	u.needsProof = len(shared) > 0
	return err
}

// requestedRevision returns the commit that a Unit's documents take its files from.
func (c *chooser) requestedRevision(u *unit) string {
	return cmp.Or(u.SourceRevision(), c.documents.Revision)
}

// currentRevision returns the commit of the files that a Unit has in the target, or "" if there is none that can be read.
func (c *chooser) currentRevision(ctx context.Context, u *unit) string {
	if u.current == nil || u.current.Source() == nil {
		return ""
	}
	if _, err := c.reader.Analyzer.Index(ctx, u.current.Source().Revision); err != nil {
		return "" // such as the commit of a hotfix whose branch is deleted
	}
	return u.current.Source().Revision
}

// unprovenFiles returns the shared files that differ between revision and the commit that the Unit's counterpart runs.
func (c *chooser) unprovenFiles(ctx context.Context, u *unit, revision string) ([]string, error) {
	if u.counterpart == nil || u.counterpart.Source() == nil {
		return nil, nil
	}
	return c.sharedChanges(ctx, u, u.counterpart.Source().Revision, revision)
}

// sharedChanges returns the files that a Unit shares with its counterpart and that differ between two commits.
func (c *chooser) sharedChanges(ctx context.Context, u *unit, from, to string) ([]string, error) {
	if u.counterpart == nil || u.counterpart.Source() == nil {
		return nil, nil
	}
	return c.files.NotRun(ctx, c.inputsOf(u), to, inputs.OfDesired(c.From.Environment, u.counterpart.Unit).At(from))
}

func (c *chooser) inputsOf(u *unit) inputs.Unit {
	return inputs.OfAuthored(c.Target.Environment, u.Unit)
}

func contains(sorted []string, file string) bool {
	_, found := slices.BinarySearch(sorted, file)
	return found
}
