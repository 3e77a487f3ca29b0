package proven

import (
	"context"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promoted"
)

// findFork sets c.fork, the commit against which the changes of a hotfix are measured. In the simple case the target runs commit A, the
// hotfix is a branch from A, and the fork point is A.
//
// The selected Units may have their documents and files from several commits, and each of those has a merge base with the hotfix. The
// fork point is the newest merge base since which the hotfix changes a selected Unit. The newest of all would not do: an earlier
// promotion of the same branch may have held a fix back from a Unit, and that fix would then not count as a change.
//
// c.fork stays "" if the Units are new, or if one of them comes from a descendant of the hotfix. The Units then get all of the hotfix's
// content, which in the second case needs --allow-older-source.
func (c *chooser) findFork(ctx context.Context, names []string) error {
	hotfix := c.documents.Revision
	bases := map[string]bool{}
	for _, name := range names {
		for _, commit := range []string{c.origin(name).Document, c.origin(name).Files} {
			base, err := c.mergeBase(ctx, commit)
			if err != nil {
				return err
			}
			if base == hotfix && commit != hotfix {
				c.release.Fork = hotfix
				return nil
			}
			bases[base] = true
		}
	}
	delete(bases, "")
	var forks []string // the merge bases, newest first
	err := c.reader.Store.History.Ancestors(ctx, hotfix, func(commit string) bool {
		if bases[commit] {
			forks = append(forks, commit)
		}
		return len(forks) < len(bases)
	})
	if err != nil || len(forks) == 0 {
		return err
	}
	if c.fork, err = c.firstWithChanges(ctx, forks, names); err != nil {
		return err
	}
	if c.fork == "" {
		c.fork = forks[0]
		c.release.Warnings = append(c.release.Warnings, report.Notef("NOTHING", "commit %s changes no file or document of the selected Units since %s",
			report.Abbreviate(hotfix), report.Abbreviate(c.fork)))
	}
	c.release.Fork = c.fork
	return nil
}

// firstWithChanges returns the first commit since which the hotfix changes a selected Unit, or "".
func (c *chooser) firstWithChanges(ctx context.Context, forks, names []string) (string, error) {
	repeated := reflect.DeepEqual(c.previous.Selection, c.Selection) && c.lastSpecification() == c.documents.Revision
	for _, fork := range forks {
		if repeated && fork == c.documents.Revision { // a job that runs again must not bring more than the first time
			return fork, nil
		}
		if changed, err := c.changesAny(ctx, names, fork); changed || err != nil {
			return fork, err
		}
	}
	return "", nil
}

// changesAny reports whether the request has changed one of the Units, or a selected document, since a commit.
func (c *chooser) changesAny(ctx context.Context, names []string, fork string) (bool, error) {
	for _, name := range names {
		if changed, err := c.changesFiles(ctx, name, fork); changed || err != nil {
			return changed, err
		}
	}
	roots := slices.DeleteFunc(rootsOf(c.requested), func(r root) bool { return !c.selects(r) })
	for _, name := range names {
		roots = append(roots, rootOf(name))
	}
	for _, r := range roots {
		if changed, err := c.changesDocuments(ctx, r, r, fork); changed || err != nil {
			return changed, err
		}
		if s := c.requested.Stack(r.name); r.stack && s != nil {
			if changed, err := c.changesText(ctx, s.Spec.Get("template").Str(), fork); changed || err != nil {
				return changed, err
			}
		}
	}
	return false, nil
}

// changesFiles reports whether the request has changed the inputs of a desired Unit since a commit.
func (c *chooser) changesFiles(ctx context.Context, name, fork string) (bool, error) {
	u := c.Target.State.Unit(name)
	if u == nil || u.Source() == nil {
		return false, nil
	}
	changed, err := c.files.Changed(ctx, inputs.OfDesired(c.Target.Environment, u.Unit), fork, c.documents.Revision)
	return len(changed) > 0, err
}

// origin returns the origin of a Unit of the target.
func (c *chooser) origin(name string) origin.Origin {
	o, _ := c.Target.Origins().Of(name) // Choose has read the record
	return o
}

// lastSpecification returns the specification revision of the target's last promotion, or "".
func (c *chooser) lastSpecification() string {
	last, _ := promoted.Last(c.Target.Desired) // a promotion replaces an invalid record
	if last == nil {
		return ""
	}
	return last.SpecificationRevision
}

// mergeBase returns the newest commit in the histories of both the request and another commit. It returns "" if there is none, or if
// the other commit is "" or no longer exists.
func (c *chooser) mergeBase(ctx context.Context, other string) (string, error) {
	if base, known := c.bases[other]; known || other == "" {
		return base, nil
	}
	base, err := mergeBase(ctx, c.reader.Store.History, c.documents.Revision, other)
	if unreachable(ctx, err) {
		return "", err
	}
	c.bases[other] = base
	return base, nil
}

func mergeBase(ctx context.Context, history *gitstate.History, a, b string) (string, error) {
	contained, err := history.IsAncestor(ctx, b, a)
	if err != nil {
		return "", err
	}
	if contained {
		return b, nil
	}
	ofB := map[string]bool{}
	collect := func(commit string) bool {
		ofB[commit] = true
		return true
	}
	if err := history.Ancestors(ctx, b, collect); err != nil {
		return "", err
	}
	base := ""
	err = history.Ancestors(ctx, a, func(commit string) bool {
		if ofB[commit] {
			base = commit
		}
		return base == ""
	})
	return base, err
}

// startedFrom reports whether the history of the request contains commit, or a commit with the same content, as after a squash or a
// cherry-pick. The function same compares the content, and must depend only on the given files.
func (c *chooser) startedFrom(ctx context.Context, commit string, files []string, same func(*gitstate.Snapshot) (bool, error)) (bool, error) {
	base, err := c.mergeBase(ctx, commit)
	if err != nil {
		return false, err
	}
	if base == commit {
		return true, nil
	}
	found, err := c.search(ctx, c.documents.Revision, files, same)
	return found != "", err
}

// search returns the newest commit in the history of from for which matches reports true, or "". matches must depend only on the given
// files, because it is called once for each combination of their versions. search visits at most maxCommits commits.
func (c *chooser) search(ctx context.Context, from string, files []string, matches func(*gitstate.Snapshot) (bool, error)) (found string, err error) {
	tried := map[string]bool{}
	visited := 0
	err = c.reader.Store.History.Walk(ctx, from, func(at *gitstate.Snapshot) (bool, error) {
		visited++
		key := ""
		for _, file := range files {
			key += at.BlobID(file) + " "
		}
		if tried[key] {
			return visited < maxCommits, nil
		}
		tried[key] = true
		ok, err := matches(at)
		if ok {
			found = at.Revision()
		}
		return !ok && visited < maxCommits, err
	})
	return found, err
}

// maxCommits limits the search for a commit with some content.
const maxCommits = 200
