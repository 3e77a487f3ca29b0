package application

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

type files map[string]string

func (f files) tree() fstest.MapFS {
	tree := fstest.MapFS{}
	for name, text := range f {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return tree
}

func written(t *testing.T, u scaffold.Unit) *resource.AuthoredUnit {
	t.Helper()
	decoded, err := resource.DecodeAuthoredUnit(u.Name+".yaml", []byte(u.YAML()))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, u.YAML())
	}
	return decoded
}

// builtImage returns the Unit "built", for old/Dockerfile.
func builtImage(t *testing.T) map[string]*resource.AuthoredUnit {
	t.Helper()
	return map[string]*resource.AuthoredUnit{"built": written(t, scaffold.Unit{Name: "built", Kind: imageKind, SourcePath: "old"})}
}

const standardValues = `image: {repository: nginx, tag: ""}`

// pod returns the manifest of a Pod that runs the images. It is named after the first.
func pod(images ...string) string {
	return "---\napiVersion: v1\nkind: Pod\nmetadata: {name: " + slug(images[0]) + "}\n" +
		"spec: {containers: [{image: '" + strings.Join(images, "'}, {image: '") + "'}]}\n"
}

func manifest(apiVersion, kind, metadata string) string {
	return "---\napiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata: {" + metadata + "}\n"
}

func (f files) scan(exclude ...string) *Repository {
	return Scan(f.tree(), Scope{Exclude: exclude,
		Layout: scaffold.Layout{EnvironmentsPath: "deployment/environments", StackTemplatesPath: "deployment/stack-templates"}})
}

func TestBuildContext(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		dockerfile, copied string
		want               build
	}{
		"its own files":            {"src/api/Dockerfile", "go.mod", build{"src/api", "src/api"}},
		"everything":               {"src/api/Dockerfile", ".", build{"src/api", "src/api"}},
		"paths from the root":      {"src/api/Dockerfile", "go.mod src/api", build{".", "src/api"}},
		"a sibling and everything": {"src/api/Dockerfile", "lib .", build{"src", "src"}},
		"a pattern outside":        {"src/api/Dockerfile", "lib/*.go", build{"src", "src"}},
		"a packaging directory":    {"build/package/Dockerfile", ".", build{".", "."}},
	} {
		tree := files{test.dockerfile: "FROM scratch\nCOPY " + test.copied + " /", "go.mod": "", "src/api/go.mod": "", "src/lib/a.go": ""}.tree()
		if got := buildOf(tree, test.dockerfile); got != test.want {
			t.Errorf("%s: want %+v, got %+v", name, test.want, got)
		}
	}
}

func TestChartTakesTheImageInItsOwnForm(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ values, devValues, images, want, wantError string }{
		{values: standardValues, images: "built", want: "image.repository=repository image.tag=tag"},
		{values: "image: {registry: r, repository: a, tag: b, digest: null}", images: "built",
			want: "image.digest=digest image.registry=registry image.repository=path"},
		{values: "image: {repository: 'a:1', tag: b}", images: "built", want: "image.repository=uri"},
		{values: "image: {repository: 'host:5000/a'}", images: "built", want: "image.repository=repository image.tag=tag"},
		{devValues: standardValues, images: "built", want: "image.repository=repository image.tag=tag"},
		{values: standardValues, devValues: "image: {registry: r}", images: "built", want: "image.registry=registry image.repository=path image.tag=tag"},
		{values: "{image: a, imageTag: b}", images: "built", want: "image=repository imageTag=tag"},
		{values: "a: {image: x, initImage: x}\nb: {image: x}", images: "a.image=built b.image=built a.initImage=built",
			want: "a.image=uri a.initImage=uri b.image=uri"},
		{values: "images: {api: {repository: a}}", images: "built", wantError: "VALUE=UNIT with images.api"},
		{values: "image: {repo: a}", images: "built", wantError: "leave out --image"},
		{values: standardValues, images: "built built", wantError: "already has an image"},
		{values: standardValues, images: "other", wantError: `no Unit "other"`},
	} {
		f := Fitter{Repository: files{"c/Chart.yaml": "name: c", "c/values.yaml": test.values, "c/values-dev.yaml": test.devValues}.scan(), Units: builtImage(t)}
		u, err := f.Fit(scaffold.Unit{Environment: "dev", Name: "app", Kind: releaseKind, SourcePath: "c"}, strings.Fields(test.images))
		if err != nil {
			if test.wantError == "" || !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("%s: want error %q, got %v", test.values, test.wantError, err)
			}
			continue
		}
		if got := strings.Join(references("", written(t, u.Unit).Spec.Get("values")), " "); got != test.want {
			t.Errorf("%s: want %q, got %q", test.values, test.want, got)
		}
	}
}

func TestManifestsTakeTheImageByItsName(t *testing.T) {
	t.Parallel()
	f := Fitter{Units: builtImage(t), Repository: files{"base/a.yaml": pod("app:1", "redis"),
		"base/kustomization.yaml": "{resources: [a.yaml], images: [{name: app, newName: 'host:5000/app'}]}",
		"dev/kustomization.yaml":  "resources: [../base]", "empty/kustomization.yaml": "resources: []",
		"plain/a.yaml": pod("app:1")}.scan()}
	for _, test := range []struct{ dir, images, want, wantError string }{
		{dir: "base", images: "built", want: "app"},
		{dir: "dev", images: "built", want: "host:5000/app"},
		{dir: "dev", images: "redis=built", want: "redis"},
		{dir: "empty"},
		{dir: "none"},
		{dir: "plain", images: "built", want: "app"},
		{dir: "dev", images: "app=built", wantError: "NAME=UNIT with host:5000/app or redis"},
		{dir: "dev", images: "built built", wantError: "already replaced"},
		{dir: "dev", images: "other", wantError: `no Unit "other"`},
		{dir: "empty", images: "built", wantError: "leave out --image"},
		{dir: "none", images: "built", wantError: "needs a kustomization"},
	} {
		u, err := f.Fit(scaffold.Unit{Environment: "dev", Name: "app", Kind: manifestsKind, SourcePath: test.dir}, strings.Fields(test.images))
		if err != nil {
			if test.wantError == "" || !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("%+v: got %v", test, err)
			}
			continue
		}
		name, _ := written(t, u.Unit).Spec.At("/materialize/images/0/name") // nil if absent
		if name.Str() != test.want || test.wantError != "" {
			t.Errorf("%+v: got %q", test, name.Str())
		}
	}
}

// references lists the values that read an image, as PATH=FIELD.
func references(prefix string, values *document.Node) (found []string) {
	for _, f := range values.Fields() {
		if field, ok := strings.CutPrefix(f.Value.Path("fromArtifact", "pointer").Str(), "/images/main/"); ok {
			found = append(found, prefix+f.Key+"="+field)
		}
		found = append(found, references(prefix+f.Key+".", f.Value)...)
	}
	return found
}

func TestOnlyPossibleManifestsAreParsed(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"apiVersion: v1\r\nkind: Pod\r\n":                true,
		"# a comment\n\n  apiVersion: v1\n  'kind': Pod": true,
		"a: b\n--- # next\n  kind: Pod":                  true,
		"--- {apiVersion: v1,\n   kind: Pod}":            true,
		`{"kind": "Pod"}`:                                true,
		"openapi: 3.0.0\nschemas:\n  kind: {}":           false,
		`{"schemas": {"kind": "Pod"}}`:                   false,
		`[{"kind": "Pod"}]`:                              false,
	} {
		if got := mayHaveKind(text); got != want {
			t.Errorf("%q: want %t, got %t", text, want, got)
		}
	}
}
