package source

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestReadsOfOneCall(t *testing.T) {
	t.Parallel()
	for script, want := range map[string][]string{
		"true":                                  nil,
		"ls -lR . && test -f top":               nil,
		"cat u/main.tf bad/x.tf":                {"bad/x.tf", "u/main.tf"},
		"cat u/module/x.tf":                     {"modules/x/x.tf"},
		"cp -r modules copy":                    {"modules/x/x.tf"},
		"ln bad/x.tf linked && cat linked":      {"bad/x.tf"},
		"echo new > bad/x.tf && cat bad/x.tf":   nil,
		"echo new > generated && cat generated": nil,
	} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			c, x := NewCheckouts(t.TempDir()), index(t, repository())
			if !c.recordsReads() {
				hosttest.Missing(t, "the temporary directory records no access times")
			}
			for range watchAfter + 2 { // first by scanning, then by watching
				files := acquire(t, c, Request{Index: x})
				if got, _ := files.Reads(); got != nil {
					t.Errorf("want no reads of an earlier call, got %v", got)
				}
				command := exec.CommandContext(t.Context(), "sh", "-e", "-c", script)
				command.Dir = files.Dir()
				if out, err := command.CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
				got, _ := files.Reads()
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				files.Release()
			}
			use(t, c, x, holds(t, wholeTree))
		})
	}
}

func TestListingsAndPeriodsOfOneCall(t *testing.T) {
	t.Parallel()
	c, x := NewCheckouts(t.TempDir()), index(t, repository())
	if !c.recordsReads() || !c.recordsListings() {
		hosttest.Missing(t, "the temporary directory records no access times")
	}
	for range watchAfter + 2 { // first by scanning, then by watching
		files := acquire(t, c, Request{Index: x})
		for _, period := range []struct {
			script string
			want   []string
		}{
			{"test -f modules/x/x.tf", nil},
			{"ls modules && cat top bad/x.tf", []string{"bad/x.tf", "top", "modules"}},
			{"true", nil},
			{"cat bad/*.tf && echo *", []string{"bad/x.tf", ".", "bad"}},
		} {
			command := exec.CommandContext(t.Context(), "sh", "-e", "-c", period.script)
			command.Dir = files.Dir()
			if out, err := command.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			got, _ := files.Reads()
			got = append(got, files.Listed()...)
			if diff := cmp.Diff(period.want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", period.script, diff)
			}
			files.MarkUnread(got)
		}
		onDisk(t, files.Dir()) // the next call must not see these reads and listings
		files.Release()
	}
	use(t, c, x, holds(t, wholeTree))
}

func TestEveryDirectoryCountsAsListedWithoutItsAccessTime(t *testing.T) {
	t.Parallel()
	c := NewCheckouts(t.TempDir())
	c.recordsListings = func() bool { return false }
	got := acquire(t, c, Request{Index: index(t, repository())}).Listed()
	if diff := cmp.Diff([]string{".", "bad", "modules", "modules/x", "u"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestReadsWithoutAccessTimes(t *testing.T) {
	t.Parallel()
	c := NewCheckouts(t.TempDir())
	c.recordsReads = func() bool { return false }
	if _, observed := acquire(t, c, Request{Index: index(t, repository())}).Reads(); observed {
		t.Error("want the reads reported as unobserved")
	}
}

func TestOmittedPathsFollowEachRequest(t *testing.T) {
	t.Parallel()
	c, x := NewCheckouts(t.TempDir()), index(t, repository())
	excluded := x.Matching([]string{"./modules/", "**/x.tf", "nothing"})
	for range watchAfter {
		for kept, want := range map[string][]string{
			"u": {"bad/x.tf", "modules"}, "modules/x/x.tf": {"bad/x.tf"}, "bad": {"modules"}, ".": nil,
		} {
			keep := &Paths{}
			keep.Add(kept)
			omit := x.Omissions(excluded, keep)
			if diff := cmp.Diff(want, omit); diff != "" {
				t.Fatalf("keeping %s (-want +got):\n%s", kept, diff)
			}
			files, gone := acquire(t, c, Request{Index: x, Omit: omit}), &Paths{}
			gone.Add(omit...)
			for name := range wholeTree {
				if _, err := os.Lstat(filepath.Join(files.Dir(), name)); errors.Is(err, os.ErrNotExist) != gone.Covers(name) {
					t.Errorf("keeping %s: %s: %v", kept, name, err)
				}
			}
			for _, name := range omit { // the next call must not see this in place of the real path
				if err := os.WriteFile(filepath.Join(files.Dir(), name), nil, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			files.Release()
		}
	}
	use(t, c, x, holds(t, wholeTree))
}

func TestAttributesOfAFile(t *testing.T) {
	t.Parallel()
	attributes := index(t, map[string]memoryFile{
		".gitattributes":   file("# * filter=no\n*.key filter=crypt diff=crypt\n/top.txt ident\nsecret/** filter=crypt\nsecret/open -filter\n"),
		"u/.gitattributes": file("public.key !filter\n*.ps1 text eol=crlf\n*.sh eol=lf\n"),
	}).Attributes()
	for name, want := range map[string]Conversion{
		"a.key": {Filter: "crypt"}, "u/deep/a.key": {Filter: "crypt"}, "secret/a/b": {Filter: "crypt"},
		"top.txt": {Builtin: "ident"}, "u/a.ps1": {Builtin: "eol=crlf"},
		"u/public.key": {}, "secret/open": {}, "u/secret/a": {}, "u/top.txt": {}, "a.ps1": {}, "u/a.sh": {},
	} {
		if got := attributes.Of(name); got != want {
			t.Errorf("%s: want %+v, got %+v", name, want, got)
		}
	}
}
