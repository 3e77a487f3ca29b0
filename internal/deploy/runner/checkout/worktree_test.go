package checkout

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A fileReader is a driver whose tool lists app/pages and reads app/banner.
type fileReader struct{ drivertest.Stub }

func (fileReader) Analyze(driver.Subject) driver.Analysis {
	return driver.Analysis{Files: func() driver.FileUsage {
		return driver.FileUsage{Reads: []driver.FileRead{
			{Pattern: "app/pages/*", Location: "main.tf:1", Listing: true},
			{Pattern: "app/banner", Location: "main.tf:2"},
		}}
	}}
}

// newSources commits the files, which Git converts with the filter crypt, and returns the Sources of that clone and the commit.
func newSources(t *testing.T, files ...string) (*Sources, string) {
	t.Helper()
	root := t.TempDir()
	gittest.Clone(t, root, t.TempDir())
	gittest.Write(t, filepath.Join(root, ".gitattributes"), "app/** filter=crypt\n")
	for _, name := range files {
		gittest.Write(t, filepath.Join(root, name), "committed")
	}
	gittest.Commit(t, root, "Add the source")
	gittest.Run(t, root, "config", "filter.crypt.smudge", "tr a-z A-Z")
	store, err := gitstate.Open(t.Context(), gitstate.Options{Workspace: root, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	revisions := source.NewRevisions(func(ctx context.Context, revision string) (*source.Index, error) {
		commit, err := store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		return source.NewIndex(source.OfCommit(commit))
	})
	return &Sources{Revisions: revisions, Pool: NewPool(t.TempDir(), store, "", func(report.Event) {}), Environment: "dev",
		Store: store, Drivers: driver.NewRegistry(fileReader{}), Root: root}, strings.TrimSpace(gittest.Run(t, root, "rev-parse", "HEAD"))
}

func TestWorkingTreeThatDiffersFromTheCheckout(t *testing.T) {
	t.Parallel()
	const (
		untracked = " reads untracked files, which the Unit's checkout does not have: "
		converted = "files that Git converts in the working tree, but the Unit's checkout has them as they were committed: "
	)
	for _, tt := range []struct {
		name, committed string
		// local is a file that has other content in the working tree.
		local                string
		wantErr, wantWarning string
	}{
		{name: "a listed directory with only untracked files is refused", committed: "app/pages/.gitkeep", local: "app/pages/new",
			wantErr: "main.tf:1" + untracked + "app/pages/new; commit them"},
		{name: "a listed directory with a committed file is a warning", committed: "app/pages/old", local: "app/pages/new",
			wantWarning: "main.tf:1" + untracked + "app/pages/new"},
		{name: "a single untracked file is a warning", committed: "app/notes", local: "app/banner",
			wantWarning: "main.tf:2" + untracked + "app/banner"},
		{name: "a converted file that the tool reads is refused", committed: "app/banner", local: "app/banner",
			wantErr: "the tool reads " + converted + "app/banner (filter=crypt)"},
		{name: "another converted file is a warning", committed: "app/notes", local: "app/notes",
			wantWarning: "Git converts app/notes (filter=crypt) in the working tree, but this Unit gets the committed content"},
		{name: "a file outside the source does not matter", committed: "app/banner", local: "other/banner"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s, revision := newSources(t, tt.committed)
			gittest.Write(t, filepath.Join(s.Root, tt.local), "COMMITTED")
			var warnings string
			ctx, c, err := s.Open(t.Context(), Call{Kind: "Terraform", Spec: document.NewMap(), TempDir: t.TempDir(),
				Source: &resource.Source{Path: "app", Revision: revision}, Version: records.CurrentCheckout,
				Warn: func(e *report.Explanation) { warnings += e.String() }})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			err = c.CheckWorktree(ctx)
			if (err != nil) != (tt.wantErr != "") || err != nil && !strings.HasPrefix(err.Error(), tt.wantErr) {
				t.Errorf("want the error %q, got %v", tt.wantErr, err)
			}
			if (warnings != "") != (tt.wantWarning != "") || !strings.HasPrefix(warnings, tt.wantWarning) {
				t.Errorf("want the warning %q, got %q", tt.wantWarning, warnings)
			}
		})
	}
}

func TestRemovedSourceHasNoID(t *testing.T) {
	t.Parallel()
	s, revision := newSources(t, "app/banner")
	for dir, want := range map[string]error{"app": nil, "removed": fs.ErrNotExist} {
		spec, err := document.Decode("spec.yaml", []byte("source: {path: "+dir+", revision: '"+revision+"'}"))
		if err != nil {
			t.Fatal(err)
		}
		u := &resource.Unit{}
		u.Kind, u.Spec = "Terraform", spec
		if id, err := s.ID(t.Context(), u); !errors.Is(err, want) || (id == "") != (want != nil) {
			t.Errorf("%s: want the error %v, got %q and %v", dir, want, id, err)
		}
	}
}
