package proven

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// chooseFiles chooses the commit of a Unit's files, or skips the Unit. A hotfix skips nothing, and marks the Unit as unproven instead.
func (c *chooser) chooseFiles(ctx context.Context, u *unit) (err error) {
	pending := c.findCounterpart(ctx, u)
	if pending != "" && !c.Selection.Hotfix {
		u.skipped = pending
		return nil
	}
	switch {
	case u.Unit.Source() == nil:
	case c.Selection.Hotfix || u.FixedSource:
		err = c.takeGivenFiles(ctx, u)
	default:
		err = c.takeProvenFiles(ctx, u)
	}
	u.choice.Unproven = cmp.Or(c.unprovenStacks[resource.StackOf(u.Name())], u.choice.Unproven, pending)
	return err
}

// takeProvenFiles chooses the first commit with the shared files that the counterpart runs: that of the documents, the Unit's
// current one, or the counterpart's.
func (c *chooser) takeProvenFiles(ctx context.Context, u *unit) error {
	revisions := []string{c.given(u)}
	if current := c.currentRevision(ctx, u); current != "" && c.files.Exist(ctx, u.Unit.Source(), current) {
		revisions = append(revisions, current)
	}
	for _, u.choice.Revision = range revisions {
		if unproven, err := c.unprovenFiles(ctx, u, u.choice.Revision); err != nil || len(unproven) == 0 {
			return err
		}
	}
	if u.choice.Revision = u.counterpart.Source().Revision; !c.files.Exist(ctx, u.Unit.Source(), u.choice.Revision) {
		u.skipped = fmt.Sprintf("%s runs commit %s, which does not have all of its inputs", c.From.Environment, report.Abbreviate(u.choice.Revision))
	}
	return nil
}

// takeGivenFiles chooses the files that the documents name, and records whether the source has run them.
func (c *chooser) takeGivenFiles(ctx context.Context, u *unit) error {
	u.choice.Revision = c.given(u)
	if current := c.currentRevision(ctx, u); current != "" && deployedKey(u.current) == declaredKey(u.Declaration) {
		changed, err := c.files.Changed(ctx, c.inputsOf(u), current, u.choice.Revision)
		if err != nil {
			return err
		}
		if len(changed) == 0 { // the target has these files already
			u.choice.Revision, u.choice.Unproven = current, c.previous.Unit(u.current.Name).Unproven
			return nil
		}
	}
	unproven, err := c.unprovenFiles(ctx, u, u.choice.Revision)
	if len(unproven) > 0 {
		u.choice.Unproven = fmt.Sprintf("%s has not run %s of commit %s", c.From.Environment, wording.Some(unproven, 5),
			report.Abbreviate(u.choice.Revision))
	}
	return err
}

// given returns the commit that a Unit's documents take its files from.
func (c *chooser) given(u *unit) string { return cmp.Or(u.SourceRevision(), c.documents.Revision) }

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

// unprovenFiles returns the inputs of both a Unit and its counterpart that differ, at a commit, from those that the counterpart runs.
func (c *chooser) unprovenFiles(ctx context.Context, u *unit, revision string) ([]string, error) {
	if u.counterpart == nil || u.counterpart.Source() == nil {
		return nil, nil
	}
	return c.files.NotRun(ctx, c.inputsOf(u), revision, inputs.OfDesired(c.From.Environment, u.counterpart.Unit))
}

func (c *chooser) inputsOf(u *unit) inputs.Unit {
	return inputs.OfAuthored(c.Target.Environment, u.Unit)
}

func contains(sorted []string, file string) bool {
	_, found := slices.BinarySearch(sorted, file)
	return found
}
