package environment_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The specs are those of dev on the default branch main, on the source branch, and in the worktree. "" is no document.
func TestRulesOfTheBranches(t *testing.T) {
	t.Parallel()
	const (
		plain   = "{}"
		gate    = "{changeGate: pullRequest}"
		fromQA  = "{promotion: {allowedSources: [qa]}}"
		fromLab = "{promotion: {allowedSources: [lab]}}"
		renamed = "{refs: {desired: other}}"
	)
	type rules struct {
		Gated, Refused bool
		Sources        []string
	}
	for _, test := range []struct {
		name, main, source, own string
		pullRequestBase, flag   string
		named                   bool
		want                    rules
	}{
		{name: "the default branch adds its gate", main: gate, source: plain, own: plain, want: rules{Gated: true}},
		{name: "the source branch adds its gate", main: plain, source: gate, own: plain, want: rules{Gated: true}},
		{name: "the run keeps its own gate", main: plain, source: plain, own: gate, want: rules{Gated: true}},
		{name: "a pull request replaces the gate of its base", main: plain, source: gate, own: plain, pullRequestBase: "source"},
		{name: "a pull request keeps the gate of another branch", main: gate, source: gate, own: plain, pullRequestBase: "source", want: rules{Gated: true}},
		{name: "the default branch decides the sources", main: fromQA, source: fromLab, own: fromLab, want: rules{Sources: []string{"qa"}}},
		{name: "a named source branch must allow the source too", main: "{promotion: {allowedSources: [qa, lab]}}", source: fromLab, own: fromQA,
			named: true, want: rules{Sources: []string{"lab"}}},
		{name: "a named source branch alone decides for a new environment", source: fromLab, own: fromQA, named: true, want: rules{Sources: []string{"lab"}}},
		{name: "the default branch may allow no source", main: plain, own: fromLab},
		{name: "a new environment has its own sources", own: fromLab, want: rules{Sources: []string{"lab"}}},
		{name: "a ref that no branch names is refused", main: plain, source: plain, own: renamed, want: rules{Refused: true}},
		{name: "the source branch may name the ref", main: plain, source: renamed, own: renamed},
		{name: "a flag may name the ref", main: plain, own: renamed, flag: "other"},
		{name: "a new environment has its own refs", own: renamed},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			_, r := repository(t)
			clone := r.Store.Clone.Root()
			configure := func(spec string) {
				gittest.Write(t, filepath.Join(clone, "deployment/environments/dev/environment.yaml"),
					"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: "+spec+"\n")
			}
			for branch, spec := range map[string]string{"main": test.main, "source": test.source} {
				if spec == "" {
					continue
				}
				configure(spec)
				gittest.Write(t, filepath.Join(clone, "README"), branch)
				gittest.Commit(t, clone, branch)
				gittest.Run(t, clone, "push", "--quiet", "origin", "HEAD:refs/heads/"+branch)
			}
			configure(test.own)
			r.Job = environment.Job{SourceBranch: "source", SourceBranchNamed: test.named}
			view, err := r.View(t.Context(), environment.Target{Environment: "dev", DesiredRef: test.flag, PullRequestBase: test.pullRequestBase})
			if err != nil {
				t.Fatal(err)
			}
			got := rules{Gated: view.Gated(), Refused: view.Rules.CheckWritable() != nil}
			got.Sources = view.Rules.AllowedSources()
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("rules (-want +got):\n%s", diff)
			}
		})
	}
}
