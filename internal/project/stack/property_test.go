package stack

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Whatever a template says: expanding it twice gives the same projection, byte for byte, and the order in which it lists its parameters,
// Units and dependencies changes no digest. Each Unit comes after nothing that is not there.
func TestExpansionIsAFunction(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 12))
		spec, values := randomTemplate(r)
		expand := func(spec *document.Node) (string, string, []Unit) {
			template, err := NewTemplate("t.yaml", "t", spec)
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			units, err := Expansion{Template: template, Environment: &resource.Environment{}, File: "s.yaml", Parameters: values, Units: document.NewNull(), Revision: fmt.Sprintf("%040x", seed)}.Expand()
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			projection := Structural(Identity{StackUID: "d1-a", TemplateUID: "d1-b", TemplateContentDigest: template.ContentDigest(), ContextDigest: "c"}, units)
			return template.ContentDigest(), encoded(t, projection), units
		}
		content, first, units := expand(spec)
		if again, second, _ := expand(spec); again != content || second != first {
			t.Errorf("seed %d: the second time it is\n%s\nnot\n%s", seed, second, first)
		}
		shuffled := shuffle(r, spec)
		if other, _, _ := expand(shuffled); other != content {
			t.Errorf("seed %d: another order gives the digest %s, not %s", seed, other, content)
		}
		for _, u := range units {
			for _, d := range u.DependsOn {
				if !slices.ContainsFunc(units, func(other Unit) bool { return other.Name == d }) {
					t.Errorf("seed %d: %s depends on %s, which is not there", seed, u.Name, d)
				}
			}
			if remainingFromParameter(u.Spec) != nil {
				t.Errorf("seed %d: %s has a parameter left: %s", seed, u.Name, document.EncodeJSON(u.Spec))
			}
		}
	}
}

// randomTemplate is the spec of a template, and values for its parameters.
func randomTemplate(r *rand.Rand) (spec, values *document.Node) {
	text := document.NewString
	parameters, given := document.NewList(), document.NewMap()
	for i := range r.IntN(5) {
		name := fmt.Sprintf("p%d", i)
		parameters.Append(document.NewMap(document.NewField("name", text(name)), document.NewField("type", text("string"))))
		given.Add(document.NewField(name, text(fmt.Sprint(r.IntN(100)))))
	}
	units := document.NewMap()
	for i := range 1 + r.IntN(6) {
		var dependsOn []string
		for j := range i {
			if r.IntN(3) == 0 {
				dependsOn = append(dependsOn, fmt.Sprintf("u%d", j))
			}
		}
		variables := document.NewMap()
		for j, p := range parameters.Items() {
			if r.IntN(2) == 0 {
				variables.Add(document.NewField(fmt.Sprintf("v%d", j), document.NewMap(document.NewField("fromParameter", document.NewMap(document.NewField("name", p.Get("name")))))))
			}
		}
		if i > 0 && r.IntN(2) == 0 {
			variables.Add(document.NewField("read", document.NewMap(document.NewField("fromReceipt", document.NewMap(
				document.NewField("unit", text(fmt.Sprintf("u%d", r.IntN(i)))), document.NewField("pointer", text("/outputs/x")))))))
		}
		units.Add(document.NewField(fmt.Sprintf("u%d", i), document.NewMap(
			document.NewField("apiVersion", text("unit.gitopsctr.io/v1")), document.NewField("kind", text("Terraform")),
			document.NewField("spec", document.NewMap(document.NewField("source", document.NewMap(document.NewField("path", text("tf")))), document.NewField("terraform", document.NewMap(document.NewField("variables", variables))))),
			document.NewField("dependsOn", document.NewStrings(dependsOn)))))
	}
	return document.NewMap(document.NewField("parameters", parameters), document.NewField("unitTemplates", units)), given
}

// shuffle lists the parameters, Units and dependencies of a template in another order.
func shuffle(r *rand.Rand, spec *document.Node) *document.Node {
	items := slices.Clone(spec.Get("parameters").Items())
	r.Shuffle(len(items), func(i, j int) { items[i], items[j] = items[j], items[i] })
	units := slices.Clone(spec.Get("unitTemplates").Fields())
	for i, f := range units {
		dependsOn := f.Value.Get("dependsOn").Strs()
		r.Shuffle(len(dependsOn), func(i, j int) { dependsOn[i], dependsOn[j] = dependsOn[j], dependsOn[i] })
		units[i].Value = f.Value.With("dependsOn", document.NewStrings(dependsOn))
	}
	r.Shuffle(len(units), func(i, j int) { units[i], units[j] = units[j], units[i] })
	return document.NewMap(document.NewField("parameters", document.NewList(items...)), document.NewField("unitTemplates", document.NewMap(units...)))
}
