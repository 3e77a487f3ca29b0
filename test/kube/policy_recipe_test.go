package kube

import (
	"os"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestConftestRecipe runs the manual's plan check, with its policy against the tag latest, for both kinds of Unit.
func TestConftestRecipe(t *testing.T) {
	t.Parallel()
	for kind, declare := range map[string]func(r *repository, objects string){
		"KubernetesManifests": func(r *repository, objects string) { r.plain("app", objects, delivery("")) },
		"HelmRelease": func(r *repository, objects string) {
			r.shopChart(objects)
			r.shop("wait: false")
		},
	} {
		t.Run(kind, func(t *testing.T) {
			r := newRepository(t)
			hosttest.Tool(t, "conftest")
			r.pasteRecipe("policy/conftest.sh")
			r.pasteRecipe("policy/kubernetes/images.rego")
			const recipe = "--plan-check=sh policy/conftest.sh"

			declare(r, configMap("a", "x: one")+web("latest", "", ""))
			r.contains(r.converge(1, recipe), "web runs the tag latest")
			r.wantOnly(configMaps)

			// The page warns that the policy alone finds nothing.
			r.contains(r.converge(0, "--plan-check=conftest test --no-color --parser json --policy policy/kubernetes -"), "1 passed")
			r.wantOnly(configMaps, "a")

			declare(r, configMap("a", "x: two")+web("one", "", ""))
			r.converge(0, recipe)
			r.contains(r.value("a", "x"), "two")

			// A plan that only deletes has no object to check.
			declare(r, web("one", "", ""))
			r.converge(0, recipe)
			r.wantOnly(configMaps)
		})
	}
}

// pasteRecipe writes the block of the recipes that names the file in its first line.
func (r *repository) pasteRecipe(file string) {
	r.t.Helper()
	page, err := os.ReadFile("../../docs/guides/recipes.md")
	check(r.t, err)
	_, block, found := strings.Cut(string(page), "\n# "+file+"\n")
	if !found {
		r.t.Fatalf("the recipes have no block for %s", file)
	}
	block, _, _ = strings.Cut(block, "```")
	r.write(file, block)
}
