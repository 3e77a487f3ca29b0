package resource

import (
	"bytes"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// The published JSON Schemas are written from the shapes:
//
//	bash hack/generate.sh
var update = flag.Bool("update", false, "write the files that the tests compare with")

const schemaDir = "../../../schemas"

// A published schema is one file of the catalog.
type published struct {
	gvk     GVK
	profile Profile
	shape   *shape.Shape
}

func catalog() []published {
	all := []published{
		{GVK{CoreAPI, "Project"}, NoProfile, projectShape},
		{GVK{CoreAPI, "Environment"}, NoProfile, environmentShape},
		{GVK{CoreAPI, "Promotion"}, NoProfile, promotionShape},
		{GVK{CoreAPI, "Receipt"}, NoProfile, anyReceiptShape},
		{stackGVK, Authored, authoredStackShape},
		{stackGVK, Desired, stackShape},
		{stackTemplateGVK, Authored, authoredStackTemplateShape},
		{stackTemplateGVK, Desired, stackTemplateShape},
		{GVK{"inspection.gitopsctr.io/v1", "ResourceList"}, NoProfile, resourceListShape},
	}
	for _, kind := range ArtifactKinds() {
		all = append(all, published{GVK{ArtifactAPI, kind}, NoProfile, artifactShapes[kind]})
	}
	for _, kind := range UnitKinds() {
		gvk, shapes := GVK{UnitAPI, kind}, unitDocuments[kind]
		all = append(all, published{gvk, Authored, shapes.authored}, published{gvk, Desired, shapes.desired}, published{gvk, Observed, shapes.result})
	}
	return all
}

// name is the key of the schema in index.json.
func (p published) name() string {
	return strings.TrimSuffix(p.gvk.String()+"/"+string(p.profile), "/")
}

var resourceListShape = envelopeShape(GVK{"inspection.gitopsctr.io/v1", "ResourceList"},
	"The output of gitopsctr get for multiple resources.", shape.NoMembers,
	shape.Required("items", shape.List(shape.Object("A resource.",
		shape.Required("provenance", shape.Object("Where it was read from.",
			shape.Required("environment", shape.OrNull(shape.Text(NameRule)), "Its environment, null for the Project."),
			shape.Required("plane", shape.OneOf("source", "desired", "observed"), "The plane that it belongs to."),
			shape.Required("ref", shape.OrNull(shape.AnyText), "The branch, null for the work tree."),
			shape.Required("revision", shape.OrNull(shape.AnyText), "The commit, null for the work tree."),
			shape.Required("path", shape.AnyText, "Path of the document.")), "Where it was read from."),
		shape.Required("address", shape.Object("Its address.",
			shape.Required("family", shape.AnyText, "Family of the kind."),
			shape.Required("scope", shape.OneOf("project", "environment"), "Scope of the kind."),
			shape.Required("namespace", shape.OrNull(shape.AnyText), "Its environment, null for the Project."),
			shape.Required("qualifiedName", shape.AnyText, "Its qualified name.")), "Its address."),
		shape.Required("document", shape.AnyObject, "The document."),
		shape.Required("inspection", shape.OrNull(shape.Object("",
			shape.Required("authentication", shape.OneOf("CURRENT", "STALE", "ORPHAN"), "Validity of the Receipt."))),
			"Status derived from the document."))), "The resources."))

func TestPublishedSchemas(t *testing.T) {
	t.Parallel()
	want := map[string][]byte{}
	apis := document.NewMap()
	for _, p := range catalog() {
		path := SchemaPath(p.gvk, p.profile)
		apis.Add(document.NewField(p.name(), document.NewString(path)))
		want[path] = document.EncodeJSON(schemaFile(p))
	}
	if len(want) != 32 {
		t.Errorf("want 32 schemas, got %d", len(want))
	}
	want["index.json"] = document.EncodeJSON(document.NewMap(document.NewField("schema", document.NewInt(1)), document.NewField("apis", apis)))
	if *update {
		writeSchemas(t, want)
	}
	have := map[string][]byte{}
	err := filepath.WalkDir(schemaDir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && d.Name() == "outputs" {
			return fs.SkipDir // they are about no documents
		}
		if err != nil || d.IsDir() || filepath.Ext(path) != ".json" {
			return err
		}
		rel, err := filepath.Rel(schemaDir, path)
		if err != nil {
			return err
		}
		have[filepath.ToSlash(rel)], err = os.ReadFile(path)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for path := range have {
		if _, ok := want[path]; !ok {
			t.Errorf("%s is not in the catalog; remove it", path)
		}
	}
	for path, data := range want {
		if !bytes.Equal(data, have[path]) {
			t.Errorf("%s is not what the shapes say; run bash hack/generate.sh (-want +got):\n%s", path, cmp.Diff(string(data), string(have[path])))
		}
	}
}

func writeSchemas(t *testing.T, files map[string][]byte) {
	t.Helper()
	for path, data := range files {
		path = filepath.Join(schemaDir, filepath.FromSlash(path))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
