package builder_test

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// tree is a source tree of files and their texts.
type tree map[string]string

// Files implements source.Tree.
func (t tree) Files() []source.File {
	var out []source.File
	for name := range t {
		out = append(out, source.File{Path: name, Mode: source.ModeFile})
	}
	return out
}

// ReadFile implements source.Tree.
func (t tree) ReadFile(name string) ([]byte, error) {
	text, ok := t[name]
	if !ok {
		return nil, fs.ErrNotExist
	}
	return []byte(text), nil
}

// The hashed tree has the applied documents in place of the authored ones, also behind links.
func TestOverlaySource(t *testing.T) {
	t.Parallel()
	files := tree{
		"gitopsctr.yaml": "p", "module/main.tf": "m", "deployment/stack-templates/t.yaml": "t",
		"deployment/environments/dev/environment.yaml": "e", "deployment/environments/dev/units/old.yaml": "old",
		"deployment/environments/dev/stacks/s.yaml": "s", "deployment/environments/qa/units/other.yaml": "other",
	}
	project, err := resource.DecodeProject("gitopsctr.yaml", []byte("apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: p}\nspec: {effectLease: null}\n"))
	if err != nil {
		t.Fatal(err)
	}
	documents := []desired.Declaration{
		{File: "a.yaml", Unit: &resource.AuthoredUnit{Name: "new"}, Node: document.NewMap(document.NewField("kind", document.NewString("new")))},
		{Unit: &resource.AuthoredUnit{Name: "owned"}, Owner: &resource.OwnerReference{Name: "s"}},
	}
	for name, tt := range map[string]struct {
		linked fstest.MapFS
		units  string // where the environment's documents are in the end
	}{
		"a directory": {fstest.MapFS{}, "deployment/environments/dev/units/"},
		"a link": {fstest.MapFS{
			"deployment/environments/dev": &fstest.MapFile{Data: []byte("../shared/dev"), Mode: fs.ModeSymlink},
			"deployment/shared/dev/x":     &fstest.MapFile{},
		}, "deployment/shared/dev/units/"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			here := tree{}
			for path, text := range files {
				here[strings.Replace(path, "deployment/environments/dev/", strings.TrimSuffix(tt.units, "units/"), 1)] = text
			}
			s := &environment.Scope{Target: environment.Target{Environment: "dev"}, Project: environment.Project{Project: project}}
			over := builder.OverlaySource(here, authored.Follow(tt.linked), s, documents)
			var got []string
			for _, f := range over.Files() {
				got = append(got, f.Path)
			}
			slices.Sort(got)
			want := []string{"deployment/environments/qa/units/other.yaml", strings.TrimSuffix(tt.units, "units/") + "environment.yaml",
				tt.units + "new.yaml", "gitopsctr.yaml", "module/main.tf"}
			slices.Sort(want)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
			if data, err := over.ReadFile(tt.units + "new.yaml"); err != nil || string(data) != "kind: new\n" {
				t.Errorf("the applied document is %q, %v", data, err)
			}
		})
	}
}
