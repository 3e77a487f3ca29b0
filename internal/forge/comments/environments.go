package comments

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// After the merge, the comment "Environments" replaces the index. Its text follows from Git alone, so any job may write it and none has
// to wait for another: a job whose text may be outdated writes again.

const environmentsMark = markPrefix + "environments "

// Environments are the values in the marker of that comment. Each Project has one.
type Environments struct {
	// Directory is that of the Project.
	Directory string
	// Merge is the last commit that the pull request has added to the source branch, and Commits is their number.
	Merge   string
	Commits int
	// Digest identifies the states that the comment shows.
	Digest string
}

func (e Environments) marker() string {
	values := url.Values{"directory": {e.Directory}, "merge": {e.Merge}, "commits": {strconv.Itoa(e.Commits)}, "digest": {e.Digest}}
	return environmentsMark + values.Encode() + markSuffix
}

// environmentsOf parses the marker of a comment, or returns the zero value.
func environmentsOf(c forge.Comment) Environments {
	rest, ours := strings.CutPrefix(normal(c.Body), environmentsMark)
	head, _, closed := strings.Cut(rest, markSuffix)
	if !ours || !closed {
		return Environments{}
	}
	values, _ := url.ParseQuery(head) // a damaged marker differs from every wanted one
	commits, _ := strconv.Atoi(values.Get("commits"))
	return Environments{Directory: values.Get("directory"), Merge: values.Get("merge"), Commits: max(commits, 1), Digest: values.Get("digest")}
}

// A Listing has our comments among some comments of a merged pull request.
type Listing struct {
	// Plans are the comments of the environments, and HasIndex is set if another one lists them.
	Plans    []Status
	HasIndex bool
	// Shown is the marker of the Project's comment "Environments", or the zero value.
	Shown Environments
	// merged are all copies of that comment, oldest first.
	merged []forge.Comment
	page   page
}

// List returns the Listing of a Project. It includes the comment that the Thread has written, even if the forge does not list that yet.
func (t *Thread) List(ctx context.Context, all []forge.Comment, directory string) (Listing, error) {
	if written := t.environments; written.ID != 0 && !slices.ContainsFunc(all, func(c forge.Comment) bool { return c.ID == written.ID }) {
		all = append(slices.Clip(all), written)
	}
	p, err := t.own(ctx, all)
	l := Listing{HasIndex: len(p.indexes) > 0, page: p}
	for _, n := range p.current() {
		l.Plans = append(l.Plans, n.status())
	}
	l.merged = slices.DeleteFunc(slices.Clone(p.merged), func(c forge.Comment) bool { return environmentsOf(c).Directory != directory })
	if len(l.merged) > 0 {
		l.Shown = environmentsOf(l.merged[0])
	}
	return l, err
}

// Shows reports whether the pull request has exactly one comment with a marker. The listing may be older than the Thread's own last write,
// so that must have the marker too.
func (t *Thread) Shows(l Listing, e Environments) bool {
	return len(l.merged) == 1 && l.Shown == e && (t.environments.ID == 0 || environmentsOf(t.environments) == e)
}

// PutEnvironments writes the comment "Environments", and deletes the copies that concurrent jobs have created. If the listing has no such
// comment, it first reads all comments of the pull request, because an older index may be among them.
func (t *Thread) PutEnvironments(ctx context.Context, l Listing, e Environments, body func(limit int) string) error {
	if len(l.merged) == 0 {
		all, err := t.Forge.Comments(ctx, t.Number)
		if err != nil {
			return err
		}
		if l, err = t.List(ctx, all, e.Directory); err != nil {
			return err
		}
	}
	text, replaced := e.marker()+Escape(body(Limit-reserve)), slices.Concat(l.merged, l.page.indexes)
	var written forge.Comment
	var err error
	if len(replaced) == 0 {
		written, err = t.Forge.CreateComment(ctx, t.Number, text)
	} else {
		written, err = t.Forge.UpdateComment(ctx, replaced[0].ID, text)
		replaced = replaced[1:]
	}
	if err != nil {
		return err
	}
	t.environments, t.author = written, written.Author
	for _, duplicate := range replaced {
		if err := t.delete(ctx, duplicate.ID); err != nil && !errors.Is(err, forge.ErrNotFound) {
			return err
		}
	}
	return nil
}
