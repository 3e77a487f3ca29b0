package stack

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

const synthetic = `
parameters:
- {name: zed, type: integer}
- {name: abc, type: string}
unitTemplates:
  web:
    apiVersion: unit.gitopsctr.io/v1
    kind: Terraform
    spec:
      source: {path: tf, inputs: ["*.tf"]}
      terraform:
        variables:
          n: {fromParameter: {name: zed}}
          u: {fromReceipt: {unit: db, pointer: "", dryFallback: null}}
          e: {fromEnvironment: {pointer: ""}}
          p: {fromPromotion: {}}
          é: ü€
          f: 1.0
          g: 1.0e+21
          h: 0.1
    dependsOn: [db, cache]
  db: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {}}
  cache: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {}}
`

func decoded(t *testing.T, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("in.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// The digests and concrete Units of synthetic-output.txt.
func TestSynthetic(t *testing.T) {
	t.Parallel()
	template, err := NewTemplate("t.yaml", "t", decoded(t, synthetic))
	if err != nil {
		t.Fatal(err)
	}
	if want, got := "sha256:5f13760d0dd5ada01bb0318276279deab83f1093184378c5dd106a83d773cd52", template.ContentDigest(); want != got {
		t.Errorf("contentDigest: want %s, got %s", want, got)
	}
	units, err := Expansion{Template: template, Environment: &resource.Environment{}, File: "s.yaml", Parameters: decoded(t, "{zed: 7, abc: x}")}.Expand()
	if err != nil {
		t.Fatal(err)
	}
	want := `{"source":{"inputs":["*.tf"],"path":"tf"},"terraform":{"variables":{"e":{"fromEnvironment":{}},"f":1.0,"g":1e+21,"h":0.1,"n":7,"p":{"fromPromotion":{}},` +
		`"u":{"fromReceipt":{"dryFallback":null,"unit":"prod/db"}},"\u00e9":"\u00fc\u20ac"}}}`
	if diff := cmp.Diff(want, string(document.CanonicalJSON(Concrete("prod", units[0], units).Get("spec")))); diff != "" {
		t.Errorf("concrete spec (-want +got):\n%s", diff)
	}
	zeros, ones := "sha256:"+strings.Repeat("0", 64), "sha256:"+strings.Repeat("1", 64)
	structural := Structural(Identity{StackUID: "d1-aa", TemplateUID: "d1-bb", TemplateContentDigest: template.ContentDigest(), ContextDigest: zeros}, units)
	digest := structural.Path("identity", "projectionDigest").Str()
	if want := "sha256:392de8bbcf9ba26cdd462bb27b48ba36911a2e8c501a965eb4c9bbd8749fa5ee"; want != digest {
		t.Errorf("structural: want %s, got %s", want, digest)
	}
	binding := document.NewMap(document.NewField("apiVersion", document.NewString(resource.UnitAPI)), document.NewField("kind", document.NewString("Terraform")),
		document.NewField("name", document.NewString("db")), document.NewField("uid", document.NewString("d1-cc")), document.NewField("desiredDigest", document.NewString(ones)),
		document.NewField("sourceProjectionDigest", document.NewString(digest)), document.NewField("projectionContextDigest", document.NewString(zeros)), document.NewField("dependsOn", document.NewList()))
	if want, got := "sha256:35dc62f48cadc53195245cae3bd11af781bb17a824f915708a30024e76779bd8", Active(structural, []document.Field{document.NewField("db", binding)}).Get("projectionDigest").Str(); want != got {
		t.Errorf("active: want %s, got %s", want, got)
	}
	if want, got := "sha256:8320a5e38a7daee5f102b41bdcf43ff4e126843b8ee3dae8250d4a8349811e3a", Active(structural, nil).Get("projectionDigest").Str(); want != got {
		t.Errorf("empty: want %s, got %s", want, got)
	}
}

// The matrix of synthetic-output.txt: a value has exactly one of the types, and nothing is converted.
func TestParameterTypes(t *testing.T) {
	t.Parallel()
	accepted := map[string][]string{"true": {"boolean"}, "1.0": {"number"}, "1": {"integer", "number"}, `"1"`: {"string"}, "null": nil, "{}": {"object"}, "[]": {"array"}}
	for value, types := range accepted {
		for _, kind := range []string{"string", "integer", "number", "boolean", "object", "array"} {
			template, err := NewTemplate("t.yaml", "t", decoded(t, "parameters: [{name: n, type: "+kind+"}]\nunitTemplates: {}"))
			if err != nil {
				t.Fatal(err)
			}
			want := strings.Contains(" "+strings.Join(types, " ")+" ", " "+kind+" ")
			_, err = template.For(&resource.Environment{}, "s.yaml", "s", decoded(t, "parameters: {n: "+value+"}")).Expand()
			if got := err == nil; want != got {
				t.Errorf("%s as %s: want accepted %v, got %v", value, kind, want, got)
			}
		}
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	one := func(spec, rest string) string {
		return "parameters: [{name: p, type: object}]\nunitTemplates:\n  a: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: " + spec + rest + "}\n" +
			"  b: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {}}\n"
	}
	for name, test := range map[string]struct{ template, parameters, units, want string }{
		"missing parameter":    {one("{}", ""), "{}", "null", "s.yaml:1:4: /spec/parameters: has no value"},
		"unknown parameter":    {one("{}", ""), "{p: {}, q: 1}", "null", "s.yaml:1:15: /spec/parameters/q: StackTemplate t has no parameter \"q\""},
		"wrong type":           {one("{}", ""), "{p: 1}", "null", "s.yaml:1:8: /spec/parameters/p: is integer"},
		"undeclared parameter": {one("{x: {fromParameter: {name: q}}}", ""), "{p: {}}", "null", "t.yaml:3:68: /spec/unitTemplates/a/spec"},
		"expands beyond the size limit": {one("{x: [&p {fromParameter: {name: p}}"+strings.Repeat(", *p", 512)+"]}", ""),
			"{p: {text: " + strings.Repeat("x", 1<<16) + "}}", "null", "expands to more than 32 MiB"},
		"in a fallback":     {one("{x: {fromReceipt: {unit: b, dryFallback: {fromParameter: {name: q}}}}}", ""), "{p: {}}", "null", `fromParameter names "q"`},
		"nested parameter":  {one("{x: {fromParameter: {name: p}}}", ""), "{p: {y: {fromParameter: {name: p}}}}", "null", "t.yaml:3:68: /spec/unitTemplates/a/spec: the value of a parameter"},
		"unknown selection": {one("{}", ""), "{p: {}}", "[c]", `s.yaml:1:5: /spec/units/0: StackTemplate t has no Unit "c"`},
		"open selection":    {one("{}", ", dependsOn: [b]"), "{p: {}}", "[a]", "/spec/unitTemplates/a/dependsOn/0"},
		"own dependency":    {one("{}", ", dependsOn: [a]"), "{p: {}}", "null", "cannot depend on itself"},
		"short revision":    {one("{source: {path: x, revision: abc}}", ""), "{p: {}}", "null", "/spec/unitTemplates/a/spec/source/revision: is not a full commit id"},
		"foreign revision":  {one("{source: {path: x, revision: "+strings.Repeat("b", 40)+"}}", ""), "{p: {}}", "null", "is not in the history of"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			template, err := NewTemplate("t.yaml", "t", decoded(t, test.template))
			if err == nil {
				_, err = Expansion{Template: template, Environment: &resource.Environment{}, File: "s.yaml", Parameters: decoded(t, "v: "+test.parameters).Get("v"), Units: decoded(t, "v: "+test.units).Get("v"),
					Revision: strings.Repeat("a", 40), Within: func(string) (bool, error) { return false, nil }}.Expand()
			}
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("want %q in %v", test.want, err)
			}
		})
	}
}
