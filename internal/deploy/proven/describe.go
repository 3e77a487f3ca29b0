package proven

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// describe adds the notes and warnings about the files of the released Units. Units with the same text share one.
func (c *chooser) describe(ctx context.Context) error {
	var notes, warnings findings
	for _, name := range c.release.Names() {
		u := c.units[name]
		if u.choice.Unproven != "" && u.choice.Unproven != c.previous.Unit(name).Unproven {
			c.release.Unproven = append(c.release.Unproven, name+": "+u.choice.Unproven)
		}
		if u.choice.Revision == "" {
			continue
		}
		if err := c.describeBrought(ctx, u, &notes, &warnings); err != nil {
			return err
		}
		if err := c.describeHeld(ctx, u, &notes); err != nil {
			return err
		}
	}
	c.release.Notes, c.release.Warnings = append(c.release.Notes, notes.notes()...), append(c.release.Warnings, warnings.notes()...)
	return nil
}

// describeBrought lists the commits that a Unit gains and loses, and the files that the documents' commit has reverted since.
func (c *chooser) describeBrought(ctx context.Context, u *unit, notes, warnings *findings) error {
	current, chosen := c.currentRevision(ctx, u), u.choice.Revision
	if current == "" {
		notes.add("BRINGS", u.Name(), "the files of commit "+report.Abbreviate(chosen))
		return nil
	}
	files, err := c.files.Changed(ctx, c.inputsOf(u), current, chosen)
	if err != nil || len(files) == 0 {
		return err
	}
	gained, err := c.commits(ctx, current, chosen, files)
	if err != nil {
		return err
	}
	notes.add("BRINGS", u.Name(), gained)
	lost, err := c.commits(ctx, chosen, current, files)
	if err != nil {
		return err
	}
	if lost != "" {
		warnings.add("DROPS", u.Name(), fmt.Sprintf("%s, which %s has now", lost, c.Target.Environment))
	}
	pending, err := c.files.Changed(ctx, c.inputsOf(u), current, c.given(u))
	if reverted := slices.DeleteFunc(files, func(file string) bool { return contains(pending, file) }); len(reverted) > 0 && gained != "" {
		warnings.add("RESTORES", u.Name(), fmt.Sprintf("this brings changes to %s that commit %s no longer has", wording.Some(reverted, 5),
			report.Abbreviate(c.given(u))))
	}
	return err
}

// describeHeld lists the commits that a Unit does not get, and the target's own files among their changes.
func (c *chooser) describeHeld(ctx context.Context, u *unit, notes *findings) error {
	if c.Selection.Hotfix { // it brings all of its own commits
		return nil
	}
	files, err := c.files.Changed(ctx, c.inputsOf(u), u.choice.Revision, c.given(u))
	if err != nil || len(files) == 0 {
		return err
	}
	commits, err := c.commits(ctx, u.choice.Revision, c.given(u), files)
	if err != nil {
		return err
	}
	if c.Selection.Setting {
		notes.add("HOLDS", u.Name(), commits)
		return nil
	}
	shared, err := c.unprovenFiles(ctx, u, c.given(u))
	text := fmt.Sprintf("%s, because %s does not run that version of %s", commits, c.From.Environment, wording.Some(shared, 3))
	if own := slices.DeleteFunc(files, func(file string) bool { return contains(shared, file) }); len(own) > 0 {
		text += fmt.Sprintf("; that includes the changes to %s, which only %s uses", wording.Some(own, 3), c.Target.Environment)
	}
	notes.add("HOLDS", u.Name(), text)
	return err
}

// maxCommits limits the search for the commits that changed a Unit's files.
const maxCommits = 200

// commits lists the first-parent commits of to that change any of the files and are not in the history of from, newest first.
func (c *chooser) commits(ctx context.Context, from, to string, files []string) (string, error) {
	history := c.reader.Store.History
	commit, err := c.reader.Store.SourceSnapshot(ctx, to)
	if err != nil {
		return "", err
	}
	if older, err := history.IsAncestor(ctx, to, from); older || err != nil {
		return "", err
	}
	var found []string
	for n := 0; commit.Revision() != from && len(commit.Parents()) > 0; n++ {
		if n == maxCommits {
			return wording.List(append(found[:min(len(found), 10)], "commits before "+report.Abbreviate(commit.Revision()))), nil
		}
		var parent *gitstate.Snapshot
		if err := history.Walk(ctx, commit.Parents()[0], func(s *gitstate.Snapshot) (bool, error) { parent = s; return false, nil }); err != nil {
			return "", err
		}
		if slices.ContainsFunc(commit.Since(parent), func(d gitstate.Difference) bool { return contains(files, d.Path) }) {
			if known, err := history.IsAncestor(ctx, commit.Revision(), from); known || err != nil {
				return wording.Some(found, 10), err
			}
			found = append(found, fmt.Sprintf("%s %q", report.Abbreviate(commit.Revision()), commit.Subject()))
		}
		commit = parent
	}
	return wording.Some(found, 10), nil
}

// findings collects texts about Units, in the order of their first use.
type findings []finding

type finding struct {
	word, text string
	units      []string
}

// add records a text, unless it is empty.
func (f *findings) add(word, unit, text string) {
	if i := slices.IndexFunc(*f, func(other finding) bool { return other.word == word && other.text == text }); i >= 0 {
		(*f)[i].units = append((*f)[i].units, unit)
	} else if text != "" {
		*f = append(*f, finding{word, text, []string{unit}})
	}
}

func (f *findings) notes() (notes []report.Note) {
	for _, one := range *f {
		notes = append(notes, report.Notef(one.word, "%s: %s", wording.Some(one.units, 10), one.text))
	}
	return notes
}
