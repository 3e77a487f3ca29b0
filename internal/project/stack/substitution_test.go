package stack

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A service is the Stack orders of the environment prod. Its template has the Command Units app and spare.
type service struct{ parameters, app, environment, stack string }

const serviceTemplate = `interpolate: true
parameters: [%s]
unitTemplates:
  app: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec:
    {%s}}
  spare: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: x}}}
`

func (s service) template(t *testing.T) *Template {
	t.Helper()
	template, err := NewTemplate("t.yaml", "t", decoded(t, fmt.Sprintf(serviceTemplate, s.parameters, s.app)))
	if err != nil {
		t.Fatal(err)
	}
	return template
}

func (s service) expansion(t *testing.T) Expansion {
	t.Helper()
	env := &resource.Environment{File: "e.yaml", Name: "prod", Document: decoded(t, "spec: {parameters: {"+s.environment+"}}")}
	return s.template(t).For(env, "s.yaml", "orders", decoded(t, "{"+s.stack+"}"))
}

func TestExpandedSpec(t *testing.T) {
	t.Parallel()
	const size = "{name: size, type: integer, default: 1}"
	for name, test := range map[string]struct {
		service
		want string
	}{
		"names":                    {service{app: `a: "${{ stack }}.${{environment}}"`}, `a: orders.prod`},
		"default keeps its type":   {service{parameters: size, app: `a: "${{ parameters.size }}", b: {fromParameter: {name: size}}`}, `{a: 1, b: 1}`},
		"Environment over default": {service{size, `a: "x${{ parameters.size }}"`, "size: 2, other: 0", ""}, `a: x2`},
		"Stack over Environment":   {service{size, `a: "x${{ parameters.size }}"`, "size: text", "parameters: {size: 3}"}, `a: x3`},
		"default reads a later parameter": {service{parameters: `{name: host, type: string, default: "${{ stack }}-${{ parameters.size }}"}, ` + size,
			app: `a: "${{ parameters.host }}"`}, `a: orders-1`},
		"values are not expanded": {service{"{name: p, type: string}, {name: q, type: array}", `a: "<${{ parameters.p }}>", b: "${{ parameters.q }}"`,
			`p: "${{ stack }}"`, `parameters: {q: ["${{ x"]}`}, `{a: "<${{ stack }}>", b: ["${{ x"]}`},
		"escape":                {service{app: `a: "$${{ github.sha }} ${{ stack }}", commands: {apply: "echo $${{ x }} ${HOME}"}`}, `{a: "${{ github.sha }} orders", commands: {apply: "echo ${{ x }} ${HOME}"}}`},
		"key":                   {service{app: `a: {"${{ stack }}-id": 1}`}, `a: {orders-id: 1}`},
		"reference":             {service{app: `a: {fromReceipt: {unit: "${{ stack }}-data/db"}}`}, `a: {fromReceipt: {unit: orders-data/db}}`},
		"variable named so":     {service{app: `inputs: {commands: "${{ stack }}"}`}, `inputs: {commands: orders}`},
		"whole literal command": {service{parameters: "{name: c, type: string, default: make}", app: `prepare: [{fromParameter: {name: c}}]`}, `prepare: [make]`},
		"override merges, removes and replaces": {service{app: `a: {b: 1, c: 2}, d: [1, 2], e: 1`,
			stack: `overrides: {app: {a: {c: null, f: "${{ environment }}"}, d: [3], e: {g: 1}}}`}, `{a: {b: 1, f: prod}, d: [3], e: {g: 1}}`},
		"override patches a parameter": {service{parameters: "{name: p, type: object, default: {b: 1}}", app: `a: "${{ parameters.p }}"`,
			stack: `overrides: {app: {a: {c: 2}}}`}, `a: {b: 1, c: 2}`},
		"override of references": {service{app: `a: {fromReceipt: {unit: x}}, b: {fromReceipt: {unit: x, pointer: /p}}, c: {fromReceipt: {unit: x}}`,
			stack: `overrides: {app: {a: {fromPromotion: {}}, b: {fromReceipt: {unit: z}}, c: {k: 1}}}`},
			`{a: {fromPromotion: {}}, b: {fromReceipt: {unit: z, pointer: /p}}, c: {k: 1}}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			units, warnings, err := test.expansion(t).Check()
			if err != nil || warnings != nil {
				t.Fatal(err, warnings)
			}
			if diff := cmp.Diff(encoded(t, decoded(t, test.want)), encoded(t, units[0].Spec)); diff != "" {
				t.Errorf("spec (-want +got):\n%s", diff)
			}
		})
	}
}

func TestWithoutInterpolateTextIsLiteral(t *testing.T) {
	t.Parallel()
	e := service{app: `a: "$${{ stack }} ${{ other"`}.expansion(t)
	digest := e.Template.ContentDigest()
	e.Template.Interpolate = false
	units, err := e.Expand()
	if err != nil {
		t.Fatal(err)
	}
	if want, got := "$${{ stack }} ${{ other", units[0].Spec.Get("a").Str(); want != got {
		t.Errorf("want %q, got %q", want, got)
	}
	if digest == e.Template.ContentDigest() {
		t.Error("interpolate does not change the content digest")
	}
}

func TestExpansionFindings(t *testing.T) {
	t.Parallel()
	const run, text = "commands: {apply: x}, ", "{name: p, type: string, default: x}"
	doubling := "{name: p0, type: string, default: xxxxxxxx}"
	for i := 1; i <= 40; i++ {
		doubling += fmt.Sprintf(`, {name: p%d, type: string, default: "${{ parameters.p%d }}${{ parameters.p%[2]d }}"}`, i, i-1)
	}
	deep := strings.Repeat("[", 60) + "%s" + strings.Repeat("]", 60)
	for name, test := range map[string]struct {
		service
		want string
	}{
		"function":            {service{app: `a: "${{ upper(stack) }}"`}, `t.yaml:5:9: /spec/unitTemplates/app/spec/a: cannot interpolate "upper(stack)"`},
		"not closed":          {service{app: `a: "${{ stack }"`}, "has ${{ without }}"},
		"undeclared":          {service{app: `a: "x${{ parameters.q }}"`}, `the expression names "q"`},
		"list in a string":    {service{parameters: "{name: p, type: array, default: []}", app: `a: "x${{ parameters.p }}"`}, "is a list"},
		"in commands":         {service{app: `commands: {apply: "echo ${{ stack }}"}`}, "/spec/commands/apply: shell text"},
		"as prepare":          {service{parameters: "{name: p, type: array, default: []}", app: `prepare: "${{ parameters.p }}"`}, "shell text"},
		"shell in override":   {service{stack: `overrides: {app: {prepare: ["${{ stack }}"]}}`}, "s.yaml:1:30: /spec/overrides/app/prepare/0: shell text"},
		"shell via a default": {service{parameters: `{name: p, type: string, default: "rm ${{ stack }}"}`, app: `prepare: [{fromParameter: {name: p}}]`}, "shell text"},
		"field name":          {service{parameters: text, app: `"${{ parameters.p }}": 1`}, "the name of a field"},
		"equal keys":          {service{app: `a: {orders: 1, "${{ stack }}": 2}`}, `the key "orders" twice`},
		"cycle of defaults": {service{parameters: `{name: p, type: string, default: "${{ parameters.q }}"}, {name: q, type: string, default: "${{ parameters.p }}"}`,
			app: `a: "${{ parameters.p }}"`}, "/spec/parameters/0/default: the default of \"p\" depends on itself"},
		"type in the Environment": {service{parameters: text, environment: "p: 1"}, "e.yaml:1:24: /spec/parameters/p: is integer"},
		"size after expansion":    {service{parameters: doubling, app: `a: "${{ parameters.p40 }}"`}, "expands to more than 32 MiB"},
		"depth after expansion": {service{parameters: "{name: p, type: array, default: " + fmt.Sprintf(deep, "1") + "}",
			app: "a: " + fmt.Sprintf(deep, `"${{ parameters.p }}"`)}, "deeper than 100 levels"},
		"override of no Unit": {service{stack: "overrides: {ap: {}}"}, `/spec/overrides/ap: StackTemplate t has no Unit "ap"`},

		"origin: default":     {service{parameters: text, app: run + `timeout: "${{ parameters.p }}"`}, `t.yaml:5:37: /spec/unitTemplates/app/spec/timeout: "x" is not a duration such as 90s, 20m or 1h30m (with the parameter p from t.yaml:2:47)`},
		"origin: Environment": {service{text, run + `timeout: "${{ parameters.p }}${{ stack }}"`, "p: z", ""}, "(with the parameter p from e.yaml:1:24 and the name of the Stack orders)"},
		"origin: in a value":  {service{"{name: p, type: object}", run + "retry: {fromParameter: {name: p}}", "", "parameters: {p: {attempts: 0}}"}, "(with the parameter p from s.yaml:1:18)"},
		"origin: override":    {service{text, run + `timeout: "${{ parameters.p }}"`, "", "overrides: {app: {timeout: z}}"}, `t.yaml:5:37: /spec/unitTemplates/app/spec/timeout: "z" is not a duration such as 90s, 20m or 1h30m (with the override at s.yaml:1:29)`},
		"origin: new field":   {service{app: run, stack: "overrides: {app: {timeuot: 1h}}"}, `unknown field "timeuot" (with the override at s.yaml:1:29)`},
		"origin: removal":     {service{app: run, stack: "overrides: {app: {commands: null}}"}, `missing field "commands" (with the override at s.yaml:1:30)`},

		"unused value":        {service{parameters: text, app: run, stack: "parameters: {p: z}"}, `warning: s.yaml:1:18: /spec/parameters/p: no Unit of this Stack uses`},
		"unselected override": {service{app: run, stack: "units: [app], overrides: {spare: {}}"}, "warning: s.yaml:1:35: /spec/overrides/spare: has no effect"},
		"useless removal":     {service{app: run, stack: "overrides: {app: {sorce: null}}"}, "warning: s.yaml:1:27: /spec/overrides/app/sorce: removes nothing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := test.expansion(t)
			units, warnings, err := e.Check()
			if err == nil {
				_, _, err = e.Authored(units[0], units)
			}
			got := fmt.Sprint(err)
			for _, w := range warnings {
				got += "\nwarning: " + w.Error()
			}
			if !strings.Contains(got, test.want) {
				t.Errorf("want %q in %s", test.want, got)
			}
		})
	}
}

func TestTemplateIsCheckedWithoutAStack(t *testing.T) {
	t.Parallel()
	_, warnings, err := service{parameters: `{name: size, type: integer}, {name: copy, type: integer, default: "${{ parameters.size }}"}, ` +
		"{name: idle, type: integer, default: x}", app: `a: "${{ parameters.copy }}"`}.template(t).Check()
	if len(warnings) != 1 || !strings.Contains(warnings[0].Message, `no Unit uses the parameter "idle"`) {
		t.Errorf("want a warning about idle only, got %v", warnings)
	}
	if err == nil || !strings.Contains(err.Error(), "/spec/parameters/2/default: is string") || strings.Contains(err.Error(), "\n") {
		t.Errorf("want an error for the default of idle only, got %v", err)
	}
}

// Any text can be escaped, a parsed text can be written again, and a value arrives unchanged.
func FuzzInterpolation(f *testing.F) {
	for _, seed := range []string{"", "a", "${{ stack }}", "${{stack}}-${{ parameters.p }}}", "$${{ x", "$$${{ stack }}", "${{ ${{ }}", "${{ parameters. }}"} {
		f.Add(seed)
	}
	escape := func(text string) string { return strings.ReplaceAll(text, opening, "$"+opening) }
	f.Fuzz(func(t *testing.T, text string) {
		expand := func(template string) (string, error) {
			errs := errorList{}
			v := newValues(&Template{Interpolate: true, Parameters: decoded(t, "v: [{name: p}]").Get("v")}, "S", "E", &errs)
			v.parameters["p"] = value{node: document.NewString(text)}
			got := (&substitution{values: v}).node("/a", document.NewString(template)).Str()
			return got, errs.err()
		}
		if got, err := expand(escape(text)); got != text || err != nil {
			t.Errorf("escaped %q gives %q, %v", text, got, err)
		}
		if got, err := expand("<${{ parameters.p }}>"); got != "<"+text+">" || err != nil {
			t.Errorf("the value %q gives %q, %v", text, got, err)
		}
		segments, parseErr := parseInterpolation(text)
		if _, err := expand(text); parseErr != nil && err == nil {
			t.Errorf("%q is expanded despite: %v", text, parseErr)
		}
		rest := text
		for _, s := range segments {
			_, after, found := strings.Cut(rest, s.name+strings.TrimSuffix(s.text, opening))
			if !found || (s.name == "") == (s.text == "") {
				t.Fatalf("%q has no segment %+v", text, s)
			}
			rest = after
		}
	})
}
