package inputs_test

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

const unitDocument = "deployment/environments/dev/units/app.yaml"

// edits are the files that the commits of the fixture change. Each of those commits is a child of the first one.
var edits = []string{"app/main.tf", "app/README", "app/new.tf", "modules/net/main.tf", "shared/linked", "limits/prod", "other/main.tf", unitDocument,
	"app/dev.tfvars", "app/stack.tfvars", "app/linked.tfvars"}

// modules is a driver whose Units use the directory modules/net, and the files that their specs have in varFiles and reads. It cannot rule
// out that they use the one in mayRead.
type modules struct{ drivertest.Stub }

func (modules) Analyze(s driver.Subject) driver.Analysis {
	return driver.Analysis{
		ExternalInputs: func() []driver.Part {
			parts := []driver.Part{{Path: "modules/net"}}
			for _, file := range s.Spec.Path("terraform", "varFiles").Texts() {
				parts = append(parts, driver.Part{Path: path.Join("app", file)})
			}
			return parts
		},
		SettingFiles: s.Spec.Path("terraform", "varFiles").Texts(),
		Ignores:      func(file string) bool { return file != s.Spec.Get("mayRead").Str() },
		Files: func() driver.FileUsage {
			return driver.FileUsage{Reads: []driver.FileRead{{Pattern: s.Spec.Get("reads").Str()}}}
		},
	}
}

type fixture struct {
	files *inputs.Comparer
	store *gitstate.Store
	first string
	// withoutSandbox is the commit that removes the other environment and app/dev.tfvars.
	withoutSandbox string
	// commits are by the file that they change.
	commits map[string]string
}

func newFixture(t *testing.T) fixture {
	t.Helper()
	remote, dir := gittest.Bare(t), t.TempDir()
	gittest.Clone(t, dir, remote)
	for _, file := range edits {
		if file != "app/new.tf" {
			gittest.Write(t, filepath.Join(dir, file), "one")
		}
	}
	gittest.Write(t, filepath.Join(dir, "deployment/environments/dev/environment.yaml"), "{}")
	gittest.Write(t, filepath.Join(dir, "gitopsctr.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: p}\nspec: {effectLease: null}\n")
	for file, text := range otherEnvironment {
		gittest.Write(t, filepath.Join(dir, "deployment/environments/sandbox", file), text)
	}
	for link, target := range map[string]string{"app/link": "../shared/linked", "app/terraform.tfvars": "linked.tfvars"} {
		if err := os.Symlink(target, filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	commit := func() string {
		gittest.Run(t, dir, "add", "--all")
		gittest.Run(t, dir, "commit", "--message", "Edit")
		id := gittest.Run(t, dir, "rev-parse", "HEAD")
		gittest.Run(t, dir, "push", remote, "HEAD:refs/heads/at-"+id)
		return id
	}
	f := fixture{first: commit(), commits: map[string]string{}}
	for _, file := range edits {
		gittest.Run(t, dir, "checkout", "--detach", f.first)
		gittest.Write(t, filepath.Join(dir, file), "two")
		f.commits[file] = commit()
	}
	gittest.Run(t, dir, "checkout", "--detach", f.first)
	gittest.Run(t, dir, "rm", "-r", "deployment/environments/sandbox", "app/dev.tfvars")
	f.withoutSandbox = commit()
	store, err := gitstate.Open(t.Context(), gitstate.Options{RemoteURL: remote, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	f.store, f.files = store, newComparer(t, store, f.first)
	return f
}

// newComparer returns the Comparer of a clone that has a commit checked out.
func newComparer(t *testing.T, store *gitstate.Store, checkout string) *inputs.Comparer {
	t.Helper()
	commit, err := store.SourceSnapshot(t.Context(), checkout)
	if err != nil {
		t.Fatal(err)
	}
	drivers := driver.Registry{"Terraform": modules{}}
	repository := &environment.Repository{Store: store, Work: authored.Follow(commit)}
	return inputs.NewComparer(repository, ownership.NewAnalyzer(repository, drivers), drivers, &inputs.SettingsCache{})
}

func unit(src resource.Source) inputs.Unit { return inputs.Unit{Kind: "Terraform", Source: &src} }

func TestChanged(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	app, onlyCode := resource.Source{Path: "app"}, resource.Source{Path: "app", Inputs: []string{"*.tf"}}
	for _, c := range []struct {
		name   string
		source resource.Source
		edit   string
		want   bool
	}{
		{"a file in the directory", app, "app/main.tf", true},
		{"a file of another Unit", app, "other/main.tf", false},
		{"a file that the patterns leave out", onlyCode, "app/README", false},
		{"a file that only one commit has", onlyCode, "app/new.tf", true},
		{"an input that is missing in one commit", resource.Source{Path: "app", Inputs: []string{"new.tf"}}, "app/new.tf", true},
		{"an extra input", resource.Source{Path: "app", ExtraInputs: []string{"limits/prod"}}, "limits/prod", true},
		{"a local module", app, "modules/net/main.tf", true},
		{"the target of a link", app, "shared/linked", true},
		{"the target of a link that is no input", onlyCode, "shared/linked", false},
		{"a document below the root", resource.Source{Path: "."}, unitDocument, false},
		{"another file below the root", resource.Source{Path: "."}, "app/README", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			var want []string
			if c.want {
				want = []string{c.edit}
			}
			for _, pair := range [][2]string{{f.first, f.commits[c.edit]}, {f.commits[c.edit], f.first}} {
				got, err := f.files.Changed(t.Context(), unit(c.source), pair[0], pair[1])
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
					t.Errorf("files (-want +got):\n%s", diff)
				}
			}
		})
	}
	t.Run("a lost commit is not the same", func(t *testing.T) {
		if f.files.Same(t.Context(), unit(app), strings.Repeat("ab", 20), f.first) {
			t.Error("want false, got true")
		}
	})
	t.Run("documents can be counted", func(t *testing.T) {
		if f.files.WithDocuments().Same(t.Context(), unit(resource.Source{Path: "."}), f.first, f.commits[unitDocument]) {
			t.Error("want a difference, got none")
		}
	})
}

func TestNotRun(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	prod := unit(resource.Source{Path: "app", ExtraInputs: []string{"limits/prod"}})
	for _, c := range []struct {
		name, deployedPath, edit string
		want                     []string
	}{
		{"a shared file", "app", "app/main.tf", []string{"app/main.tf"}},
		{"a file that only the Unit has", "app", "limits/prod", nil},
		{"a file that only the deployed Unit has", "other", "other/main.tf", nil},
		{"a module that two directories share", "other", "modules/net/main.tf", []string{"modules/net/main.tf"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := f.files.NotRun(t.Context(), prod, f.commits[c.edit], unit(resource.Source{Path: c.deployedPath, Revision: f.first}))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
		})
	}
}

func TestExternalChanges(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	u := unitOf(t, "Terraform", "{source: {path: app}, terraform: {varFiles: [stack.tfvars]}}")
	lost := strings.Repeat("ab", 20)
	for from, want := range map[string]string{
		f.commits["modules/net/main.tf"]: "modules/net", f.commits["shared/linked"]: "shared/linked", lost: lost,
		f.commits["app/main.tf"]: "", f.commits["app/stack.tfvars"]: "", f.commits["app/dev.tfvars"]: "", f.commits["other/main.tf"]: "",
	} {
		changes, err := f.files.ExternalChanges(t.Context(), u, from, f.first)
		if got, _, _ := strings.Cut(strings.Join(changes, ""), " "); err != nil || got != want || len(changes) > 1 {
			t.Errorf("want %q, got %q, %v", want, changes, err)
		}
	}
}
