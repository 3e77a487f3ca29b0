package environment_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestPolicyOfTheBranches(t *testing.T) {
	t.Parallel()
	type policy struct {
		Destroy, EqualInputs string
		MaxRunning           int
		Disposable, Checks   []string
	}
	for _, test := range []struct {
		// source is "" if that branch does not exist.
		name, main, source, own string
		want                    policy
	}{
		{name: "the strictest value applies", main: "{destroy: allow}", source: "{destroy: approve}", own: "{destroy: data}",
			want: policy{Destroy: "approve", MaxRunning: 10}},
		{name: "a document that omits destroy has its default", main: "{destroy: allow}", source: "{}", own: "{destroy: allow}",
			want: policy{Destroy: "data", MaxRunning: 10}},
		{name: "a later document that omits equalInputs has no say", main: "{equalInputs: carry}", source: "{}", own: "{}",
			want: policy{Destroy: "data", EqualInputs: "carry", MaxRunning: 10}},
		{name: "a later document cannot loosen its default", main: "{}", source: "{equalInputs: carry}", own: "{equalInputs: carry}",
			want: policy{Destroy: "data", MaxRunning: 10}},
		{name: "all documents must list a disposable type", main: "{disposable: [Job, Secret]}", source: "{disposable: [Job, ConfigMap]}",
			own: "{disposable: [ConfigMap, Job, Secret]}", want: policy{Destroy: "data", MaxRunning: 10, Disposable: []string{"Job"}}},
		{name: "the source branch decides maxRunning", main: "{maxRunning: 2}", source: "{maxRunning: 4}", own: "{maxRunning: 3}",
			want: policy{Destroy: "data", MaxRunning: 4}},
		{name: "or else the default branch", main: "{maxRunning: 2}", own: "{maxRunning: 3}", want: policy{Destroy: "data", MaxRunning: 2}},
		{name: "each document adds its plan check", main: "{planCheck: a}", source: "{planCheck: b}", own: "{planCheck: c}",
			want: policy{Destroy: "data", MaxRunning: 10, Checks: []string{"a", "b", "c"}}},
		{name: "the worktree repeats no check of a branch", main: "{planCheck: a}", own: "{planCheck: a}",
			want: policy{Destroy: "data", MaxRunning: 10, Checks: []string{"a"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			_, r := repository(t)
			clone := r.Store.Clone.Root()
			configure := func(policy string) {
				gittest.Write(t, filepath.Join(clone, "deployment/environments/dev/environment.yaml"),
					"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {policy: "+policy+"}\n")
			}
			for branch, policy := range map[string]string{"main": test.main, "source": test.source} {
				if policy == "" {
					continue
				}
				configure(policy)
				gittest.Commit(t, clone, branch)
				gittest.Run(t, clone, "push", "--quiet", "origin", "HEAD:refs/heads/"+branch)
			}
			configure(test.own)
			r.Job = environment.Job{SourceBranch: "source"}
			view, err := r.View(t.Context(), environment.Target{Environment: "dev"})
			if err != nil {
				t.Fatal(err)
			}
			inForce, err := view.Rules.Policy()
			if err != nil {
				t.Fatal(err)
			}
			got := policy{Destroy: inForce.Destroy, EqualInputs: inForce.EqualInputs, MaxRunning: inForce.MaxRunning, Disposable: inForce.Disposable}
			for _, check := range inForce.Checks {
				got.Checks = append(got.Checks, check.Command)
			}
			if diff := cmp.Diff(test.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("policy (-want +got):\n%s", diff)
			}
		})
	}
}
