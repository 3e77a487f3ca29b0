package scaffold

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// TestEveryDocumentIsValid makes every document in both formats: what is scaffolded passes its contract, names its schema,
// and says the same in JSON as in YAML.
func TestEveryDocumentIsValid(t *testing.T) {
	t.Parallel()
	documents := map[string]Document{
		"project":             Project{Name: "shop"},
		"project with values": Project{Name: "shop", WriteFormat: "json", EnvironmentsPath: "env", Desired: "d/{environment}", Observed: "o/{environment}", Candidate: "c/{environment}/{id}"},
		"environment":         Environment{Name: "dev", ChangeGate: "none"},
		"promotion target":    Environment{Name: "prod", ChangeGate: "none", Reviewed: true, PromoteFrom: []string{"dev", "1"}},
		"gated environment":   Environment{Name: "1", ChangeGate: "pullRequest"},
		"stack":               Stack{Environment: "dev", Name: "shop", Template: "service"},
		"stack with values": Stack{Environment: "dev", Name: "shop", Template: "true", Units: []string{"a", "on"},
			Parameters: document.NewMap(document.NewField("size", document.NewString("yes: no")))},
		"stack template":         StackTemplate{Name: "service"},
		"stack template of text": StackTemplate{Name: "service", Text: []byte(StackTemplate{Name: "service"}.YAML())},
	}
	for _, kind := range resource.UnitKinds() {
		documents[kind] = Unit{Environment: "dev", Name: "on", Kind: kind, SourcePath: "."}
	}
	for name, d := range documents {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			stem := d.Stem(Layout{EnvironmentsPath: "env", StackTemplatesPath: "templates"})
			if file, isEnvironment := d.(Environment); isEnvironment && stem != "env/"+file.Name+"/environment" {
				t.Errorf("the place is %s", stem)
			}
			text, err := Text(d, stem+".yaml")
			if err != nil {
				t.Fatalf("YAML: %v\n%s", err, text)
			}
			if document.SchemaDirective(text) == "" {
				t.Errorf("no schema is named:\n%s", text)
			}
			asJSON, err := Text(d, stem+".json")
			if err != nil {
				t.Fatalf("JSON: %v\n%s", err, asJSON)
			}
			a, b := decode(t, stem+".yaml", text), decode(t, stem+".json", asJSON)
			if b.Get("$schema").Str() != document.SchemaDirective(text) {
				t.Errorf("schema: want %q, got %q", document.SchemaDirective(text), b.Get("$schema").Str())
			}
			if !document.Equal(a, b.Without("$schema")) {
				t.Errorf("YAML and JSON differ:\n%s\n%s", text, asJSON)
			}
		})
	}
}

func TestNewUnitsDeleteTheirResources(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"HelmRelease", "FrontendS3Cloudfront"} {
		u := decode(t, "a.yaml", []byte(Unit{Name: "a", Kind: kind, SourcePath: "."}.YAML()))
		if got := u.Path("spec", "deletionPolicy").Str(); got != "delete" {
			t.Errorf("%s: want the deletionPolicy delete, got %q", kind, got)
		}
	}
}

// By default, a release waits for its workloads and Jobs.
// Any source.inputs is a deliberate limit, under which a Unit follows fewer files.
func TestNewUnitsDoNotLimitTheirInputs(t *testing.T) {
	t.Parallel()
	limit := regexp.MustCompile(`(?m)^[^#\n]*inputs: \[`)
	documents := map[string]string{"StackTemplate": StackTemplate{Name: "service"}.YAML()}
	for _, kind := range resource.UnitKinds() {
		documents[kind] = Unit{Environment: "dev", Name: "app", Kind: kind, SourcePath: "app"}.YAML()
	}
	for kind, text := range documents {
		if line := limit.FindString(text); line != "" {
			t.Errorf("%s: want no source.inputs, got %q", kind, line)
		}
	}
}

func TestNewChartKeepsTheDefaultWaits(t *testing.T) {
	t.Parallel()
	u := decode(t, "a.yaml", []byte(Unit{Name: "a", Kind: "HelmRelease", SourcePath: "."}.YAML()))
	for _, field := range []string{"wait", "waitForJobs"} {
		if u.Path("spec", field) != nil {
			t.Errorf("want no spec.%s", field)
		}
	}
}

func TestNewEnvironmentShowsServiceUnitsInAComment(t *testing.T) {
	t.Parallel()
	e := Environment{Name: "dev", ChangeGate: "none"}
	for text, want := range map[string]bool{e.YAML(): false, strings.Replace(e.YAML(), "# serviceUnits:", "serviceUnits:", 1): true} {
		if err := e.Check("dev/environment.yaml", []byte(text)); err != nil {
			t.Error(err)
		}
		if got := decode(t, "a.yaml", []byte(text)).Path("spec", "policy").Has("serviceUnits"); got != want {
			t.Errorf("want declared services %t in:\n%s", want, text)
		}
	}
	if !strings.Contains(e.YAML(), "# serviceUnits:") {
		t.Errorf("want the field in a comment of:\n%s", e.YAML())
	}
}

func decode(t *testing.T, file string, data []byte) *document.Node {
	t.Helper()
	n, err := document.Decode(file, data)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestValuesStayStrings(t *testing.T) {
	t.Parallel()
	for _, value := range []string{"true", "on", "1", "1.5", "017", "", "a: b", "#x", "{environment}", "x{environment}", ".", "~", "a\nb", "null", ".5", ".inf", "./src", "ü"} {
		got := decode(t, "x.yaml", []byte("v: "+Scalar(value)+"\n")).Get("v")
		if got.Kind != document.String || got.Text != value {
			t.Errorf("%q is written as %s, which reads as %v %q", value, Scalar(value), got.Kind, got.Text)
		}
	}
}

func TestFaultsOfValuesAreTold(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		document Document
		want     string
	}{
		"project name":      {Project{Name: "-"}, "/metadata/name"},
		"template":          {Project{Name: "a", Desired: "fixed"}, "/spec/environmentDefaults/refs/desired"},
		"write format":      {Project{Name: "a", WriteFormat: "xml"}, "/spec/writeFormat"},
		"environment name":  {Environment{Name: "A", ChangeGate: "none"}, "/metadata/name"},
		"source path":       {Unit{Name: "a", Kind: "Terraform", SourcePath: "../x"}, "/spec/source/path"},
		"unit name":         {Unit{Name: strings.Repeat("a", 64), Kind: "Terraform", SourcePath: "."}, "1 to 63"},
		"two units":         {Stack{Name: "a", Template: "t", Units: []string{"x", "x"}}, "/spec/units"},
		"name of a text":    {StackTemplate{Name: "b", Text: []byte(StackTemplate{Name: "a"}.YAML())}, "/metadata/name"},
		"kind of a text":    {StackTemplate{Name: "b", Text: []byte("apiVersion: gitopsctr.io/v1\nkind: Stack\n")}, "/kind"},
		"text that is none": {StackTemplate{Name: "b", Text: []byte("a: [")}, "x.yaml:"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := Text(test.document, "x.yaml")
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want an error about %s, got %v", test.want, err)
			}
		})
	}
}

func TestKindOf(t *testing.T) {
	t.Parallel()
	got := map[string]string{}
	for _, name := range []string{"Terraform", "terraform", "oci-images", "ociimages", "frontend-s3-cloudfront", "tf"} {
		kind, ok := KindOf(name)
		if !ok {
			kind = "none"
		}
		got[name] = kind
	}
	want := map[string]string{"Terraform": "Terraform", "terraform": "Terraform", "oci-images": "OciImages", "ociimages": "OciImages",
		"frontend-s3-cloudfront": "FrontendS3Cloudfront", "tf": "none"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
