package content

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An edit of prod.tfvars is stranded if it follows a change of shared files that production does not run. All files of a Unit come from one
// commit, and none has the edit without that change. A hotfix makes such a commit.

// A StrandedError refuses a setting with stranded edits.
type StrandedError struct {
	// Edits has an Explanation for each group of Units with one remedy.
	Edits []*report.Explanation
}

func (e *StrandedError) Error() string { return errors.Join(e.Unwrap()...).Error() }

// Unwrap returns an error for each of the Edits.
func (e *StrandedError) Unwrap() (errs []error) {
	for _, edit := range e.Edits {
		errs = append(errs, edit.Err())
	}
	return errs
}

// A strandedEdit has the Units that one remedy serves.
type strandedEdit struct {
	// has and given are the commits of their files in the target and in the request.
	has, given         string
	coupling           coupling
	units, own, shared []string
}

// A coupling says which of the commits that edited the own files have changed shared files too.
type coupling int

const (
	uncoupled coupling = iota
	partlyCoupled
	coupled
)

// strand records that no commit has the edited own files of a Unit together with its present shared ones. base is the fork point of its files.
func (s *setting) strand(ctx context.Context, u *unit, own, shared []string, base string) error {
	e := strandedEdit{has: u.choice.Revision, given: s.requestedRevision(u), units: []string{u.Name()}, own: own, shared: shared}
	if !s.filesSuffice(ctx, u, e) {
		return s.noCommitError(e, base)
	}
	e, err := s.withCoupling(ctx, e)
	if err != nil {
		return err
	}
	for i, other := range s.stranded {
		if other.has == e.has && other.given == e.given && other.coupling == e.coupling {
			e.units, e.own, e.shared = lists.Union(other.units, e.units), lists.Union(other.own, e.own), lists.Union(other.shared, e.shared)
			s.stranded[i] = e
			return nil
		}
	}
	s.stranded = append(s.stranded, e)
	return nil
}

// filesSuffice reports whether a hotfix with only the edited files would deploy them. It would not if only a later document names one.
func (s *setting) filesSuffice(ctx context.Context, u *unit, e strandedEdit) bool {
	hasCurrentSource := u.current != nil && u.current.Source() != nil
	if !hasCurrentSource {
		return false
	}
	isRenamed := u.formerName() != u.Name()
	if isRenamed || len(s.Selection.Files) > 0 {
		return false
	}
	used, err := s.files.Changed(ctx, inputs.OfDesired(s.Target.Environment, u.current.Unit), e.has, e.given)
	return err == nil && len(without(e.own, used)) == 0
}

// noCommitError returns the error for a stranded edit whose hotfix the user has to compose.
func (s *setting) noCommitError(e strandedEdit, base string) error {
	advice := HotfixRemedy(e.has)
	if base != e.has {
		advice = fmt.Sprintf("merge commit %s into the branch of %s, or %s", report.Abbreviate(e.has), report.Abbreviate(s.documents.Revision), advice)
	}
	return fmt.Errorf("its files come from one commit, and none has both the new %s and the version of %s that %s runs; %s",
		wording.Some(e.own, 3), wording.Some(e.shared, 3), s.Target.Environment, advice)
}

// withCoupling returns an edit with its coupling. If it has one, its shared files are only those that its merges have changed too.
func (s *setting) withCoupling(ctx context.Context, e strandedEdit) (strandedEdit, error) {
	var together []string
	kind := coupled
	err := s.reader.Store.Changes(ctx, e.given, e.own, []string{e.has}, func(c gitstate.LogEntry) (bool, error) {
		files := common(c.Paths, e.shared)
		if len(files) == 0 {
			kind = partlyCoupled
		}
		together = lists.Union(together, files)
		return true, nil
	})
	if len(together) > 0 {
		e.coupling, e.shared = kind, together
	}
	return e, err
}

func (s *setting) strandedError() error {
	refusal := &StrandedError{}
	for _, e := range s.stranded {
		refusal.Edits = append(refusal.Edits, s.explain(e).Offering(s.overriding(e)...).Concerning(e.units...))
	}
	return refusal
}

func (s *setting) explain(e strandedEdit) *report.Explanation {
	promotion := remedy.Remedy{Operation: remedy.Promote, Environment: s.Target.Environment, Units: e.units, Converges: true}
	if e.coupling != uncoupled {
		promotion.Source, promotion.Intent = s.From.Environment, remedy.ReleaseWithSetting
	}
	if e.coupling == partlyCoupled { // a copy of the whole file would bring the other edit too
		return report.Explain("the edit of %s waits, because another edit there may depend on unreleased changes to %s",
			report.Names(e.own), report.Names(e.shared)).
			Advising("to deploy it alone, repeat it on a branch from commit `%s`, and promote that as a hotfix", report.Abbreviate(e.has)).
			Offering(promotion)
	}
	if e.coupling == coupled {
		return report.Explain("the edit of %s waits, because it may depend on unreleased changes to %s in the same merge",
			report.Names(e.own), report.Names(e.shared)).Offering(promotion)
	}
	promotion.Hotfix = fmt.Sprintf("settings-%s-%s-%.7s", s.Target.Environment, strings.ReplaceAll(e.units[0], "/", "-"), e.given)
	promotion.Preparation, promotion.Intent = s.branchScript(e, promotion.Hotfix), remedy.DeployEdit
	return report.Explain("the edit of %s waits, because every commit with it also has unreleased changes to %s",
		report.Names(e.own), report.Names(e.shared)).Offering(promotion)
}

// overriding returns the promotion of a setting that is moved from an edited var file to the document, or nil if no var file is edited.
func (s *setting) overriding(e strandedEdit) []remedy.Remedy {
	isVarFile := func(file string) bool { return strings.HasSuffix(strings.TrimSuffix(file, ".json"), ".tfvars") }
	if !slices.ContainsFunc(e.own, isVarFile) {
		return nil
	}
	return []remedy.Remedy{{Operation: remedy.Promote, Environment: s.Target.Environment, Source: s.From.Environment, Units: e.units,
		Settings: true, Intent: remedy.OverrideFile, Converges: true}}
}

// branchScript returns the Git commands that push an edit to a new branch. They work in any directory of a shallow clone, commit no other
// file, and stop at the first error.
func (s *setting) branchScript(e strandedEdit, branch string) string {
	remote, paths := wording.ShellWord(s.reader.Environments.Remote), ""
	for _, file := range e.own {
		paths += " " + wording.ShellWord(":/"+file)
	}
	subject := fmt.Sprintf("Take the settings of %s from %s", s.Target.Environment, report.Abbreviate(e.given))
	return strings.Join([]string{
		fmt.Sprintf("git fetch %s %s %s", remote, e.has, e.given),
		fmt.Sprintf("git switch --create %s %s", branch, report.Abbreviate(e.has)),
		fmt.Sprintf("git restore --source %s --staged --worktree --%s", report.Abbreviate(e.given), paths),
		fmt.Sprintf("git commit --message %s --%s", wording.ShellWord(subject), paths),
		fmt.Sprintf("git push %s %s", remote, branch),
		"git checkout -",
	}, " &&\n")
}
