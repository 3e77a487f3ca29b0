package inputs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// optionalFile is a driver whose Units use files/policy while it exists. It counts its analyses.
type optionalFile struct {
	drivertest.Stub
	analyses *int
}

func (d optionalFile) Analyze(s driver.Subject) driver.Analysis {
	*d.analyses++
	if _, exists := s.Tree.Real("files/policy"); exists {
		return driver.Analysis{ExternalInputs: func() []driver.Part { return []driver.Part{{Path: "files/policy", Name: "the policy"}} }}
	}
	return driver.Analysis{SoughtInputs: func() []string { return []string{"files/pol*"} }}
}

// Builds, holds and the IDs of plans must agree on whether the external inputs have changed.
func TestEditsOfExternalInputs(t *testing.T) {
	t.Parallel()
	remote, dir := gittest.Bare(t), t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	git := func(args ...string) string { return gittest.Run(t, dir, args...) }
	link := func(name, target string) {
		check(os.RemoveAll(filepath.Join(dir, name)))
		check(os.Symlink(target, filepath.Join(dir, name)))
	}
	commit := func() string {
		gittest.Commit(t, dir, "Edit")
		id := git("rev-parse", "HEAD")
		git("push", remote, "HEAD:refs/heads/at-"+id)
		return id
	}
	gittest.Clone(t, dir, remote)
	for _, file := range []string{"app/main", "plain/main", "files/policy", "files/other", "scripts/run", "v1/text", "v2/text"} {
		gittest.Write(t, filepath.Join(dir, file), file)
	}
	link("app/run", "../scripts/run")
	link("app/text", "../current/text")
	link("current", "v1")
	first := commit()
	store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote, Dir: t.TempDir()})
	check(err)
	t.Cleanup(func() { _ = store.Close() })
	snapshot, err := store.SourceSnapshot(t.Context(), first)
	check(err)
	analyses := 0
	drivers := driver.Registry{"Terraform": optionalFile{analyses: &analyses}}
	repository := &environment.Repository{Store: store, Work: authored.Follow(snapshot)}
	analyzer := ownership.NewAnalyzer(repository, drivers)
	files := inputs.NewComparer(repository, analyzer, drivers, &inputs.SettingsCache{})
	index := func(revision string) *source.Index {
		tree, err := analyzer.Index(t.Context(), revision)
		check(err)
		return tree
	}

	for _, tt := range []struct {
		name, source string
		edit         func()
		want         string
	}{
		{"a deleted input", "plain", func() { git("rm", "files/policy") }, "the policy"},
		{"another deleted file", "plain", func() { git("rm", "files/other") }, ""},
		{"the mode of an input", "plain", func() { check(os.Chmod(filepath.Join(dir, "files/policy"), 0o755)) }, "the policy"},
		{"the mode of a link's target", "app", func() { check(os.Chmod(filepath.Join(dir, "scripts/run"), 0o755)) }, "link target scripts/run"},
		{"a deleted target", "app", func() { git("rm", "scripts/run") }, "the target of app/run"},
		{"a link on the way to a target", "app", func() { link("current", "v2") }, "the target of app/text"},
		{"a file beside a target", "app", func() { gittest.Write(t, filepath.Join(dir, "v1/other"), "") }, ""},
	} {
		git("checkout", "--detach", first)
		tt.edit()
		edited := commit()
		u := unit(resource.Source{Path: tt.source})
		names, err := files.ChangedExternal(t.Context(), u, first, index(edited))
		check(err)
		changes, err := files.ExternalChanges(t.Context(), u, first, edited)
		check(err)
		same, sameExternal := files.Same(t.Context(), u, first, edited), files.SameExternal(t.Context(), u, first, edited)
		wantSame := tt.want == ""
		if strings.Join(names, ", ") != tt.want || same != wantSame || sameExternal != wantSame || (len(changes) == 0) != wantSame {
			t.Errorf("%s: want %q, got %q and %q; Same is %t and SameExternal %t", tt.name, tt.want, names, changes, same, sameExternal)
		}
	}

	// An unchanged Unit costs one analysis, and without external inputs its commit is not read.
	git("checkout", "--detach", first)
	git("rm", "files/policy")
	without := commit()
	git("rm", "files/other")
	latest := index(commit())
	plain := unit(resource.Source{Path: "plain"})
	analyses = 0
	if names, err := files.ChangedExternal(t.Context(), plain, without, latest); err != nil || len(names) > 0 || analyses != 1 {
		t.Errorf("want no change and one analysis, got %q, %v and %d", names, err, analyses)
	}

	// A lost commit is in the ID of a plan only if the Unit has inputs such as local modules.
	lost := strings.Repeat("ab", 20)
	for to, want := range map[string]string{first: lost, without: ""} {
		if changes, err := files.ExternalChanges(t.Context(), plain, lost, to); err != nil || strings.Join(changes, " ") != want {
			t.Errorf("want the changes %q since a lost commit, got %q and %v", want, changes, err)
		}
	}
	plain.Kind = "Command"
	if _, err := files.ChangedExternal(t.Context(), plain, lost, latest); err != nil {
		t.Errorf("want a lost commit not to be read, got %v", err)
	}
}
