package inspect

import (
	"context"
	"errors"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// candidates answers gitopsctr get candidates for one environment. If an environment has a change gate, a change of its desired state
// is pushed to a candidate branch, and takes effect when its pull request is merged. Each item is one such branch, with its pull
// request and the step that it waits for.
func (g *getter) candidates(ctx context.Context, t *environment.Scope) (List, error) {
	desired := g.heads[t.Refs.Desired]
	if desired == nil {
		return List{}, nil
	}
	all, err := publish.Candidates(ctx, g.reader.Environments.Store, t, desired)
	if err != nil {
		return List{}, err
	}
	var list List
	var found []publish.Candidate
	var open []string
	for _, c := range all {
		if g.Name != "" && g.Name != path.Base(c.Ref) && g.Name != c.Ref {
			continue
		}
		found = append(found, c)
		if c.Standing == publish.Open {
			open = append(open, c.Ref)
		}
	}
	reviews, err := g.reviews(ctx, t.Refs.Desired, open)
	if err != nil {
		list.Notes = append(list.Notes, report.Note{Word: "REVIEW", Text: "pull requests are not shown: " + err.Error()})
	}
	for _, c := range found {
		var review *forge.Review
		if one, ok := reviews[c.Ref]; ok {
			review = &one
		}
		waitsFor := waitsFor(c, t.Refs.Desired, review, reviews != nil)
		address := "-"
		if review != nil {
			address = review.URL
		}
		name := path.Base(c.Ref)
		list.Items = append(list.Items, Item{
			Family: CandidateFamily, Environment: t.Environment, Plane: "candidate", Ref: c.Ref, Revision: c.Revision,
			Name: name, Type: "candidate",
			Cells: []string{name, report.PlainSubject(c.Subject), strings.Join(c.Units, ","), string(c.Standing), waitsFor, address},
			Document: document.NewMap(document.NewField("branch", document.NewString(c.Ref)),
				document.NewField("revision", document.NewString(c.Revision)), document.NewField("change", document.NewString(c.Subject)),
				document.NewField("units", document.NewStrings(c.Units)),
				document.NewField("state", document.NewString(string(c.Standing))),
				document.NewField("waitsFor", document.NewString(waitsFor)),
				document.NewField("pullRequest", reviewNode(review))),
		})
	}
	return list, nil
}

// reviews returns the pull requests of the open candidates, by branch. It returns nil without asking the forge if no candidate is open,
// or if only names are printed. After the forge has failed once, it returns that error for all further environments.
func (g *getter) reviews(ctx context.Context, desired string, open []string) (map[string]forge.Review, error) {
	switch {
	case len(open) == 0 || g.Output == Name:
		return nil, nil
	case g.reader.Environments.Offline:
		return nil, errors.New("no forge is asked offline")
	case g.forgeErr != nil:
		return nil, g.forgeErr
	}
	reviews, err := g.reader.Reviews(ctx, desired, open)
	if err != nil {
		g.forgeErr = err
		return nil, err
	}
	return reviews, nil
}

// waitsFor returns the WAITS-FOR cell, which names the next step of a candidate. review is its pull request, or nil. asked reports that
// the forge was queried successfully, so that nil means that there is no pull request.
func waitsFor(c publish.Candidate, desired string, review *forge.Review, asked bool) string {
	switch c.Standing {
	case publish.Outdated:
		return "a new proposal: " + desired + " has moved on"
	case publish.Merged:
		return "nobody"
	}
	if review != nil {
		if missing := missing(review, desired); len(missing) > 0 {
			return strings.Join(missing, "; ")
		}
	}
	switch {
	case c.Approved != "":
		return "the merge into " + desired + ", by a rule or by hand: it is approved by " + c.Approved[:12]
	case review != nil && review.ReadyToMerge():
		return "the merge into " + desired
	case review == nil && asked:
		return "a pull request into " + desired
	}
	return "a review and the merge into " + desired
}

// missing lists the unmet merge requirements of a pull request.
func missing(review *forge.Review, desired string) []string {
	var out []string
	add := func(names []string, before, after string) {
		if len(names) > 0 {
			out = append(out, before+wording.All(names)+after)
		}
	}
	if review.Draft {
		out = append(out, "its author: the pull request is a draft")
	}
	add(review.Objectors, "the changes that ", " asked for")
	add(review.Reviewers, "a review by ", "")
	add(review.Teams, "a review by the team ", "")
	if review.Approvals > len(review.Objectors)+len(review.Reviewers)+len(review.Teams) {
		out = append(out, wording.Count(review.Approvals, "approval"))
	}
	add(review.Failing, "checks that fail: ", "")
	add(review.Running, "checks that run: ", "")
	if review.Blocked {
		out = append(out, "a review or a check that "+desired+" requires")
	}
	return out
}

// reviewNode returns the JSON form of a pull request, or null.
func reviewNode(review *forge.Review) *document.Node {
	if review == nil {
		return document.NewNull()
	}
	return document.NewMap(
		document.NewField("url", document.NewString(review.URL)),
		document.NewField("draft", document.NewBool(review.Draft)),
		document.NewField("changesRequestedBy", document.NewStrings(review.Objectors)),
		document.NewField("reviewers", document.NewStrings(review.Reviewers)),
		document.NewField("teams", document.NewStrings(review.Teams)),
		document.NewField("failingChecks", document.NewStrings(review.Failing)),
		document.NewField("runningChecks", document.NewStrings(review.Running)),
		document.NewField("ready", document.NewBool(review.ReadyToMerge())))
}
