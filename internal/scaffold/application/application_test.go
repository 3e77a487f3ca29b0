package application

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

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

// pod returns the manifest of a Pod that runs the images.
func pod(images ...string) string {
	return "---\nkind: Pod\nspec: {containers: [{image: '" + strings.Join(images, "'}, {image: '") + "'}]}\n"
}

func TestSuggestions(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		files files
		// want has each command's name, source, images and remarks.
		want []string
	}{
		"the only image and chart": {files{"Dockerfile": "", "c/Chart.yaml": "name: app", "c/values.yaml": standardValues},
			[]string{"shop-image .", "app c shop-image"}},
		"a chart of other software": {files{"api/Dockerfile": "", "c/Chart.yaml": "name: db", "c/values.yaml": "image: {repository: redis}"},
			[]string{"api-image api UNUSED", "db c NO-IMAGE"}},
		"a chart beside its code": {files{"a/Dockerfile": "", "b/Dockerfile": "", "b/c/Chart.yaml": "name: x", "b/c/values.yaml": standardValues},
			[]string{"a-image a UNUSED", "b-image b", "x b/c b-image"}},
		"one chart for several images": {files{"order-api/src/Dockerfile": "", "Dockerfile.jobs": "", "c/Chart.yaml": "name: all",
			"c/values.yaml": "orderApi: {image: x, proxy: {image: envoy}}\nworker: {image: {repository: acme/jobs}}"},
			[]string{"jobs-image Dockerfile.jobs", "order-api-image order-api/src", "all c orderApi.image=order-api-image worker.image=jobs-image"}},
		"an image that has a Unit": {files{"old/Dockerfile": "", "c/Chart.yaml": "name: built", "c/values.yaml": standardValues},
			[]string{"built-2 c built"}},
		"an image in the environment's values": {files{"Dockerfile": "", "c/Chart.yaml": "name: app", "c/values.yaml": "image: {tag: a}",
			"c/values-dev.yaml": "image: {repository: acme/x}"}, []string{"shop-image .", "app c shop-image"}},
		"an overlay for each environment": {files{"api/Dockerfile": "", "jobs/Dockerfile": "",
			"k8s/base/kustomization.yaml": "resources: [a.yaml]", "k8s/base/a.yaml": pod("redis:7") + pod("acme/shop-api:1"),
			"k8s/dev/kustomization.yml": "bases: [../base]", "k8s/production/kustomization.yaml": "resources: [../dev]",
			"k8s/local/kustomization.yaml": "resources: [../base]", "qa/x/kustomization.yaml": "resources: [../../k8s/base]"},
			[]string{"api-image api", "jobs-image jobs UNUSED", "shop k8s/dev acme/shop-api=api-image",
				"api-image -e prod api", "shop -e prod k8s/production acme/shop-api=api-image", "OTHER", "OTHER"}},
		"the only image and overlay": {files{"Dockerfile": "", "web/a.yaml": pod("postgres", "app"),
			"web/kustomization.yaml": "{resources: [a.yaml, .], secretGenerator: [{name: a}]}", "part/kustomization.yaml": "kind: Component"},
			[]string{"shop-image .", "web web app=shop-image SECRETS"}},
		"a promotion copies an image under its name": {files{"old/Dockerfile": "", "prod/kustomization.yaml": "resources: [a.yaml]",
			"prod/a.yaml": pod("old")}, []string{"built -e prod old", "shop -e prod prod old=built UNTESTED"}},
		"a list of bases, and tags that name images": {files{"Dockerfile": "", "a/Dockerfile": "", "b/Dockerfile": "",
			"base/kustomization.yaml": "resources: [x]", "base/x/kustomization.yaml": "resources: [a.yaml]", "base/x/a.yaml": pod("shop:a", "shop:b"),
			"dev/kustomization.yaml": "resources: [../base/x]"},
			[]string{"shop-image . UNUSED", "a-image a UNUSED", "b-image b UNUSED", "shop dev NO-IMAGE"}},
		"a variant names the image": {files{"app/Dockerfile.jobs": "", "c/Chart.yaml": "name: all", "c/values.yaml": "jobs: {image: x}"},
			[]string{"app-jobs-image app/Dockerfile.jobs", "all c jobs.image=app-jobs-image"}},
		"a path with shell syntax": {files{"a $b/Dockerfile": ""}, []string{"a-b-image 'a $b'"}},
		"nothing to install": {files{"Dockerfile.dockerignore": "", "Dockerfile.build.yaml": "", "dockerfile.go": "",
			"l/Chart.yaml": "{name: l, type: library}", "l/charts/sub/Chart.yaml": "name: sub", "bad/Chart.yaml": "["}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			found := slices.DeleteFunc(slices.Sorted(maps.Keys(test.files)), func(file string) bool { return !IsDefinition(path.Base(file)) })
			survey := Survey{Tree: test.files.tree(), Project: "shop", Files: found,
				Environments:  []Environment{{Name: "dev", Units: builtImage(t)}, {Name: "prod"}},
				IsEnvironment: func(word string) bool { return word == "qa" }}
			shorten := strings.NewReplacer("gitopsctr create unit ", "", " -e dev", "", " --kind ", "", overlayKind, "", imageKind, "", releaseKind, "",
				" --source-path", "", " --image", "",
				remarkNoImage, "NO-IMAGE", remarkUnusedImage, "UNUSED", remarkOtherPlace, "OTHER", remarkSecrets, "SECRETS", remarkUntested, "UNTESTED")
			var got []string
			for _, s := range survey.Suggestions() {
				got = append(got, strings.TrimSpace(shorten.Replace(s.Command+" "+strings.Join(s.Remarks, " "))))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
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
		f := Fitter{Tree: files{"c/Chart.yaml": "name: c", "c/values.yaml": test.values, "c/values-dev.yaml": test.devValues}.tree(), Units: builtImage(t)}
		u, err := f.Fit(scaffold.Unit{Environment: "dev", Name: "app", Kind: releaseKind, SourcePath: "c"}, strings.Fields(test.images))
		if err != nil {
			if test.wantError == "" || !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("%s: want error %q, got %v", test.values, test.wantError, err)
			}
			continue
		}
		if got := strings.Join(references("", written(t, u).Spec.Get("values")), " "); got != test.want {
			t.Errorf("%s: want %q, got %q", test.values, test.want, got)
		}
	}
}

func TestOverlayTakesTheImageByItsName(t *testing.T) {
	t.Parallel()
	f := Fitter{Units: builtImage(t), Tree: files{"base/a.yaml": pod("app:1", "redis"),
		"base/kustomization.yaml": "{resources: [a.yaml], images: [{name: app, newName: 'host:5000/app'}]}",
		"dev/kustomization.yaml":  "resources: [../base]", "empty/kustomization.yaml": "resources: []"}.tree()}
	for _, test := range []struct{ dir, images, want, wantError string }{
		{dir: "base", images: "built", want: "app"},
		{dir: "dev", images: "built", want: "host:5000/app"},
		{dir: "dev", images: "redis=built", want: "redis"},
		{dir: "empty"},
		{dir: "plain"},
		{dir: "dev", images: "app=built", wantError: "NAME=UNIT with host:5000/app or redis"},
		{dir: "dev", images: "built built", wantError: "already replaced"},
		{dir: "dev", images: "other", wantError: `no Unit "other"`},
		{dir: "empty", images: "built", wantError: "leave out --image"},
		{dir: "plain", images: "built", wantError: "needs a kustomization"},
	} {
		u, err := f.Fit(scaffold.Unit{Environment: "dev", Name: "app", Kind: overlayKind, SourcePath: test.dir}, strings.Fields(test.images))
		if err != nil {
			if test.wantError == "" || !strings.Contains(err.Error(), test.wantError) {
				t.Errorf("%+v: got %v", test, err)
			}
			continue
		}
		name, _ := written(t, u).Spec.At("/materialize/images/0/name") // nil if absent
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

func TestValuesFiles(t *testing.T) {
	t.Parallel()
	tree := files{"values.yaml": "", "values-prod.yaml": "", "values/dev.yml": "", "values-development.yaml": ""}.tree()
	for environment, want := range map[string]string{"prod": "values-prod.yaml", "production": "values-prod.yaml", "dev": "values/dev.yml", "qa": ""} {
		if got := strings.Join(valuesFiles(tree, ".", environment), " "); got != want {
			t.Errorf("%s: want %q, got %q", environment, want, got)
		}
	}
}
