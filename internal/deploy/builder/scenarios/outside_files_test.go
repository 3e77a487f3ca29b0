package scenarios

import (
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The root of app reads files above its source.path. A text that only begins a path, as local.top does, makes no commit a change.
func TestFilesThatAModuleReads(t *testing.T) {
	const converge = "converge -e dev --yes"
	changed := func(name, file, cause string) enginetest.Row {
		return enginetest.Row{Name: name, Given: "write data/" + file + " two; push", Succeeds: converge,
			Says: "¶CHANGED file ../../data/" + cause + " changed¶", Then: "ran dev/app"}
	}
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"modules": func(w *enginetest.World, _ string) {
				w.Write("modules/app/files.tf", `locals { top = "${path.module}/../.." }
module "m" { source = "../m" }
output "policy" { value = file("../../data/policy.json") }
output "set" { value = join(",", fileset("${local.top}/data/set", "*")) }
output "same" { value = fileset("${path.root}/../../data/set", "*") }
`)
				w.Write("modules/m/main.tf", `output "greeting" { value = templatefile("${path.module}/../../data/greeting.tpl", {}) }`)
			},
		},
		Given: "unit dev/app; modules; write data/policy.json one; write data/greeting.tpl one; write data/set/a one; deploy dev",
		Rows: []enginetest.Row{
			changed("a file", "policy.json", "policy.json"),
			changed("a template of a called module", "greeting.tpl", "greeting.tpl"),
			changed("a new member of a set", "set/b", "set"),
			{
				Name:   "no other file",
				Given:  "write data/other two; push",
				Skips:  converge,
				Says:   "no drivers ran",
				Allows: "write data/policy.json two; push; plan -e dev --markdown ${dir}/plan.md; cat plan.md; stdout ¶- `app`: `data/policy.json` changed¶",
			},
		},
	}.Run(t)
}

// direct calls the module inner, and indirect calls it through outer. linked has a link to a file.
func TestSourcesAboveTheRoot(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"link": func(w *enginetest.World, _ string) {
				w.Write("modules/linked/words.txt", gittest.LinkTo+"../../data/words.txt")
			},
			"same-hash": func(w *enginetest.World, _ string) {
				hash := regexp.MustCompile(`inputHash: \S+`).FindString(w.At("before").Files["units/direct.yaml"])
				if hash == "" {
					w.T.Fatal("want an input hash")
				}
				w.Do("show desired/dev:units/direct.yaml; stdout " + hash)
			},
		},
		Given: `unit dev/direct; unit dev/indirect; unit dev/linked; set dev/indirect spec.source.inputs ["*.tf"]; write data/words.txt hello; link
			write modules/direct/call.tf module "inner" { source = "../inner" }; write modules/indirect/call.tf module "outer" { source = "../outer" }
			copy modules/direct/call.tf modules/outer/main.tf; write modules/inner/main.tf # one; deploy dev; mark before desired/dev`,
		Rows: []enginetest.Row{{
			Name:   "a file beside them is none of theirs",
			Given:  "write data/other.txt other; push",
			Skips:  converge,
			Says:   "no drivers ran",
			Allows: "write data/words.txt goodbye; deploy dev; stderr ¶CHANGED link target data/words.txt changed¶; ran dev/linked",
		}, {
			Name:     "a local module moves the revision, but not the input hash",
			Given:    "write modules/inner/main.tf # two; push",
			Succeeds: "plan -e dev --markdown ${dir}/plan.md",
			Then: "cat plan.md; stdout `modules/inner/main.tf` changed; omits local module" + `
				apply -e dev --authored; status -e dev; stdout ¶cause local module ../inner changed¶; deploy dev; stderr CHANGED
				ran dev/direct dev/indirect; same-hash; stdout revision: ${HEAD}; deploy dev; ran none`,
		}},
	}.Run(t)
}

// The source.path of app is a link, and its module reads a directory that only a variable names.
func TestInputsOfALinkedRoot(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Steps: map[string]enginetest.Step{"link": func(w *enginetest.World, _ string) { w.Write("link", gittest.LinkTo+"modules/app") }},
		Given: "unit dev/app; link; set dev/app spec.source.path link; write users/ada.yaml {}; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "the files at its target count",
			Given:    "release app v2; push",
			Succeeds: converge,
			Then:     "live dev/app v2",
		}, {
			Name:    "an extra input must exist, and then counts with its new files",
			Given:   "set dev/app spec.source.extraInputs [user/*]; push",
			Refuses: converge,
			Says:    "app.yaml:…/spec/source/extraInputs/0",
			Allows: `replace dev/app user/ users/; deploy dev; write users/bo.yaml {}; deploy dev; ran dev/app
				write unrelated.yaml {}; push; unchanged ` + converge,
		}},
	}.Run(t)
}
