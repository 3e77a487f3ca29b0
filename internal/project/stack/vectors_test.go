package stack

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

const vectors = "../../../testdata/vectors/e-stacks"

// trees are the desired trees that the reference wrote.
func trees(t *testing.T) []string {
	t.Helper()
	var out []string
	for _, pattern := range []string{"*/desired", "del/*/desired"} {
		found, err := filepath.Glob(filepath.Join(vectors, pattern))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, found...)
	}
	if len(out) != 9 {
		t.Fatalf("want 9 trees, got %q", out)
	}
	return out
}

func read(t *testing.T, file string) []byte {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func templateOf(t *testing.T, tree, name string) (*resource.Root, *Template) {
	t.Helper()
	file := filepath.Join(tree, "stack-templates", name+".yaml")
	desired, err := resource.DecodeRoot("StackTemplate", file, read(t, file))
	if err != nil {
		t.Fatal(err)
	}
	template, err := NewTemplate(file, name, desired.Spec)
	if err != nil {
		t.Fatal(err)
	}
	return desired, template
}

// A template's content digest is that of the reference.
func TestContentDigests(t *testing.T) {
	t.Parallel()
	for _, tree := range trees(t) {
		files, _ := filepath.Glob(filepath.Join(tree, "stack-templates", "*.yaml"))
		for _, file := range files {
			desired, template := templateOf(t, tree, filepath.Base(file[:len(file)-len(".yaml")]))
			if want, got := desired.Spec.Get("contentDigest").Str(), template.ContentDigest(); want != got {
				t.Errorf("%s: want %s, got %s", file, want, got)
			}
			if !template.HasRepositorySource() {
				t.Errorf("%s: has sources", file)
			}
		}
	}
}

// Expanding the template that is on the ref gives the structural projection of each Stack, byte for byte, and binding the
// Units that are there gives its bindings.
func TestProjections(t *testing.T) {
	t.Parallel()
	stacks := 0
	for _, tree := range trees(t) {
		files, _ := filepath.Glob(filepath.Join(tree, "stacks", "*.yaml"))
		for _, file := range files {
			stacks++
			s, err := resource.DecodeRoot("Stack", file, read(t, file))
			if err != nil {
				t.Fatal(err)
			}
			desired, template := templateOf(t, tree, s.Spec.Path("templateRef", "name").Str())
			units, err := Expansion{Template: template, Environment: &resource.Environment{}, File: file, Parameters: s.Spec.Get("parameters"), Units: s.Spec.Get("units"),
				Revision: desired.Spec.Path("sourceContext", "revision").Str()}.Expand()
			if err != nil {
				t.Fatal(err)
			}
			want := s.Spec.Get("structuralProjection")
			got := Structural(Identity{StackUID: s.Metadata.UID, TemplateUID: desired.Metadata.UID, TemplateContentDigest: template.ContentDigest(),
				ContextDigest: want.Path("identity", "projectionContextDigest").Str()}, units)
			if diff := cmp.Diff(encoded(t, want), encoded(t, got)); diff != "" {
				t.Errorf("%s: structuralProjection (-want +got):\n%s", file, diff)
			}
			active := s.Spec.Get("activeProjection")
			if active.Get("sourceProjectionDigest").Str() != want.Path("identity", "projectionDigest").Str() {
				continue // retained: another template made it
			}
			var bindings []document.Field
			for _, u := range Declared(want) {
				binding := active.Get("units").Get(u.Name)
				if binding == nil {
					continue
				}
				unit := filepath.Join(tree, "units", s.Metadata.Name, u.Name+".yaml")
				data, err := os.ReadFile(unit)
				if err != nil || binding.Get("sourceProjectionDigest").Str() != want.Path("identity", "projectionDigest").Str() {
					bindings = append(bindings, document.NewField(u.Name, binding)) // finalized, or staged
					continue
				}
				bound, err := resource.DecodeUnit(unit, data)
				if err != nil {
					t.Fatal(err)
				}
				if want, got := bound.Metadata.UID, resource.OwnedUID(u.Name, s.Metadata.Name, s.Metadata.UID); want != got {
					t.Errorf("%s: UID: want %s, got %s", unit, want, got)
				}
				bindings = append(bindings, document.NewField(u.Name, Binding(want, u, bound)))
			}
			if diff := cmp.Diff(encoded(t, active), encoded(t, Active(want, bindings))); diff != "" {
				t.Errorf("%s: activeProjection (-want +got):\n%s", file, diff)
			}
		}
	}
	if stacks != 10 {
		t.Errorf("want 10 Stacks, got %d", stacks)
	}
}

// A context record is read, verified and written again byte for byte.
func TestContexts(t *testing.T) {
	t.Parallel()
	for _, tree := range trees(t) {
		files, _ := filepath.Glob(filepath.Join(tree, filepath.FromSlash(resource.ContextsPath), "*.json"))
		if len(files) == 0 {
			t.Errorf("%s has no context", tree)
		}
		for _, file := range files {
			data := read(t, file)
			c, err := DecodeContext(file, "lab", data)
			if err != nil {
				t.Fatal(err)
			}
			record, err := c.Record()
			if err != nil {
				t.Fatal(err)
			}
			got, err := EncodeContext(record)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(data), string(got)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", file, diff)
			}
			if want, got := filepath.Base(file), filepath.Base(ContextPath(record.Get("digest").Str())); want != got {
				t.Errorf("want %s, got %s", want, got)
			}
			if _, err := DecodeContext(file, "other", data); err == nil {
				t.Errorf("%s: is taken for another environment", file)
			}
		}
	}
}

func encoded(t *testing.T, n *document.Node) string {
	t.Helper()
	data, err := document.Encode(document.YAML, n)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
