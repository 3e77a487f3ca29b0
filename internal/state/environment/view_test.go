package environment_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Refresh sees the publications of other runs, and detects a deleted desired branch.
func TestRefreshFollowsTheBranches(t *testing.T) {
	t.Parallel()
	remote, r := repository(t)
	s, err := r.Open(t.Context(), environment.Target{Environment: "dev"})
	if err != nil {
		t.Fatal(err)
	}
	view, err := r.Read(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	if got := view.Desired.Revision() + view.Observed.Revision(); got != "" {
		t.Errorf("a new environment is at %s, want no commit", got)
	}
	data, err := resource.UnpromotedEnvironment("dev", document.YAML)
	if err != nil {
		t.Fatal(err)
	}
	desired := publish(t, r, s.Refs.Desired, "environment.yaml", data)
	if view, err = view.Refresh(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	if want, got := desired.Revision(), view.Desired.Revision(); want != got {
		t.Errorf("the view is at %q, want the published commit %s", got, want)
	}
	evidence := &records.TeardownEvidence{Name: "net", QualifiedName: "net", UID: "d1-4ea381b1bd6d8b8ac0fab6993b942e23", DeletionGeneration: 1,
		DesiredRevision: desired.Revision(), Details: document.NewMap()}
	if data, err = evidence.Encode(); err != nil {
		t.Fatal(err)
	}
	seen := publish(t, r, s.Refs.Observed, evidence.Path(), data)
	gittest.Run(t, "", "--git-dir", remote, "update-ref", "-d", "refs/heads/"+s.Refs.Desired)
	want := "has evidence of its commits " + desired.Revision()[:12] + ": it was deleted"
	if view, err = view.Refresh(t.Context(), nil); err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("the desired branch is gone: want an error with %q, got %v", want, err)
	}
	if want, got := seen.Revision(), view.Observed.Revision(); want != got {
		t.Errorf("the observed branch is at %q, want %s", got, want)
	}
	// Whoever has just published the desired head knows better than the remote that is asked a moment later.
	if _, err := view.Refresh(t.Context(), desired); err != nil {
		t.Errorf("the desired head is known: %v", err)
	}
}

func publish(t *testing.T, r *environment.Repository, ref, path string, data []byte) *gitstate.Snapshot {
	t.Helper()
	result, err := r.Queue.Update(t.Context(), ref, func(*gitstate.Snapshot) ([]push.Change, error) {
		return []push.Change{{Message: "publish " + path, Edits: []gitstate.Edit{{Path: path, Content: data}}}}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return result.After
}

// repository is a Project with the environment dev in a clone of an empty remote.
func repository(t *testing.T) (remote string, r *environment.Repository) {
	t.Helper()
	remote, clone := gittest.Bare(t), filepath.Join(t.TempDir(), "clone")
	gittest.Write(t, filepath.Join(clone, "gitopsctr.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: shop}\nspec: {effectLease: null}\n")
	gittest.Write(t, filepath.Join(clone, "deployment/environments/dev/environment.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {}\n")
	gittest.Clone(t, clone, remote)
	store, err := gitstate.Open(t.Context(), gitstate.Options{Workspace: clone, Dir: filepath.Join(t.TempDir(), "store.git")})
	if err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(clone)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(root.Close(), store.Close()); err != nil {
			t.Error(err)
		}
	})
	files, ok := root.FS().(authored.Files)
	if !ok {
		t.Fatal("the worktree cannot be read")
	}
	return remote, &environment.Repository{Store: store, Queue: push.NewQueue(store, 0), Work: authored.Follow(files), Remote: "origin"}
}
