package gittest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/config"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
)

// PushMain pushes a clone's HEAD to the branch main of its origin. Git needs seven processes for that, so one new commit for a
// repository of [InitBare] is added without it. Git serves all other pushes, and so every refusal.
func PushMain(clone string) error {
	if linkHead(filepath.Join(clone, ".git")) == nil {
		return nil
	}
	if out, err := Anybody.Command(clone, "push", "--quiet", "origin", "HEAD:refs/heads/main").CombinedOutput(); err != nil {
		return fmt.Errorf("git push: %w: %s", err, out)
	}
	return nil
}

// CommitAndPush is [Commit] followed by [PushMain], which must succeed.
func CommitAndPush(t testing.TB, clone, message string) {
	t.Helper()
	Commit(t, clone, message)
	if err := PushMain(clone); err != nil {
		t.Fatal(err)
	}
}

// linkHead moves the origin's main to a clone's HEAD. It fails unless main is the first parent, or both are missing.
func linkHead(gitDir string) error {
	remote, err := originOf(gitDir)
	if err != nil {
		return err
	}
	cloneHasHook := readLine(gitDir, "hooks/pre-push") != ""
	if cloneHasHook || !isPlain(remote) || !hasOnlyLooseObjects(remote) {
		return errNeedsGit
	}
	branch := strings.TrimPrefix(readLine(gitDir, "HEAD"), "ref: ")
	update := &packp.Command{Name: plumbing.Main, New: plumbing.NewHash(readLine(gitDir, branch))}
	o, err := looseObjects(gitDir)(update.New)
	if err != nil {
		return err
	}
	var head object.Commit
	if err := head.Decode(o); err != nil {
		return err
	}
	if len(head.ParentHashes) > 0 {
		update.Old = head.ParentHashes[0]
	}
	if !lockRef(remote, update) {
		return errNeedsGit
	}
	if err := linkMissing(gitDir, remote, update.New); err != nil {
		return errors.Join(err, os.Remove(filepath.Join(remote, update.Name.String())+lockSuffix))
	}
	tracking := filepath.Join(gitDir, "refs/remotes/origin/main")
	return errors.Join(commitRef(remote, update), os.MkdirAll(filepath.Dir(tracking), 0o755),
		os.WriteFile(tracking, []byte(update.New.String()+"\n"), 0o644))
}

// originOf returns the directory of a clone's origin. It fails unless that has one absolute path, and the clone tracks all its branches.
func originOf(gitDir string) (string, error) {
	settings, err := config.ReadConfig(strings.NewReader(readLine(gitDir, "config")))
	if err != nil {
		return "", err
	}
	origin, rewritesURLs := settings.Remotes["origin"], len(settings.URLs) > 0
	if origin == nil || rewritesURLs {
		return "", errNeedsGit
	}
	hasOnePath := len(origin.URLs) == 1 && filepath.IsAbs(origin.URLs[0]) // go-git counts a push URL among URLs
	tracksAll := len(origin.Fetch) == 1 && origin.Fetch[0].IsWildcard()
	if !hasOnePath || !tracksAll {
		return "", errNeedsGit
	}
	return origin.URLs[0], nil
}

// linkMissing gives a repository an object and all that it refers to, as hard links to the loose objects of another.
func linkMissing(from, to string, id plumbing.Hash) error {
	target := loosePath(to, id)
	if _, err := os.Stat(target); err == nil {
		return nil
	}
	encoded, err := looseObjects(from)(id)
	if err != nil {
		return err
	}
	o, err := object.DecodeObject(nil, encoded)
	if err != nil {
		return err
	}
	for _, link := range linksOf(o) {
		if err := linkMissing(from, to, link); err != nil {
			return err
		}
	}
	return errors.Join(os.MkdirAll(filepath.Dir(target), 0o755), os.Link(loosePath(from, id), target))
}
