package scenarios

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestConfiguration(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db",
		Rows: []enginetest.Row{{
			Name:    "an invalid Project",
			Given:   "set project spec.colour red",
			Refuses: "validate",
			Says:    "gitopsctr.yaml…colour",
			Allows:  "unset project spec.colour; validate",
		}, {
			Name:    "an invalid Environment",
			Given:   "set prod spec.changeGate sometimes",
			Refuses: "validate",
			Says:    "prod/environment.yaml…/spec/changeGate",
			Allows:  "validate -e dev",
		}, {
			Name:    "a gate beside the spec",
			Given:   "set dev changeGate pullRequest",
			Refuses: "validate",
			Says:    "/changeGate",
			Allows:  "unset dev changeGate; set dev spec.changeGate pullRequest; validate",
		}, {
			Name:    "one branch for desired and observed state",
			Given:   "set dev spec.refs {desired: state, observed: state}",
			Refuses: "validate",
			Says:    `/spec/refs: the desired and the observed ref of dev are both "state"`,
			Allows:  "set dev spec.refs.observed receipts; validate",
		}, {
			Name:    "a branch of another environment",
			Given:   "set dev spec.refs.desired gitopsctr/desired/prod",
			Refuses: "validate",
			Says:    "gitopsctr/desired/prod",
			Allows:  "set dev spec.refs.desired state; validate",
		}, {
			Name:    "an invalid lease branch",
			Given:   "set project spec.effectLease.store.branch.ref leases/{environment}.lock",
			Refuses: "validate",
			Says:    "/spec/effectLease/store/branch/ref",
			Allows:  "set project spec.effectLease.store.branch.ref leases/{environment}; validate",
		}, {
			Name:    "a service with the name of a Stack",
			Given:   "stack dev/shop; set dev spec.policy {serviceUnits: {shop: [db]}}",
			Refuses: "validate",
			Says:    "the Stack shop is a service of this name already",
			Allows:  "set dev spec.policy.serviceUnits {data: [db]}; validate",
		}, {
			Name:    "an added field in a portable project",
			Given:   "set dev spec.policy.destroy approve",
			Refuses: "validate --portable",
			Says:    "/spec/policy",
			Allows:  "validate",
		}},
	}.Run(t)
}

func TestNamedFile(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; stack dev/shop",
		Rows: []enginetest.Row{{
			Name:    "a missing file",
			Refuses: "validate missing.yaml",
			Says:    "missing.yaml: cannot be read",
			Allows:  "validate gitopsctr.yaml",
		}, {
			Name:    "another kind",
			Given:   "write other.yaml kind: Receipt",
			Refuses: "validate other.yaml",
			Says:    `documents of kind "Receipt" are not validated on their own`,
			Allows:  "validate",
		}, {
			Name:    "an Environment",
			Given:   "set dev changeGate pullRequest",
			Refuses: "validate deployment/environments/dev/environment.yaml",
			Says:    "/changeGate",
			Allows:  "validate deployment/environments/prod/environment.yaml",
		}, {
			Name:    "a Unit",
			Given:   "copy dev/db db.yaml; var db.yaml colour red",
			Refuses: "validate db.yaml",
			Says:    `declares no variable "colour"`,
			Allows:  "copy dev/db db.yaml; validate db.yaml",
		}, {
			Name:    "a Stack",
			Given:   "copy dev/shop shop.yaml; set shop.yaml spec.parameters.colour red",
			Refuses: "validate shop.yaml",
			Says:    "colour",
			Allows:  "copy dev/shop shop.yaml; validate shop.yaml",
		}, {
			Name:    "a template",
			Given:   "copy template service.yaml; set service.yaml spec.unitTemplates.api.dependsOn [none]",
			Refuses: "validate service.yaml",
			Says:    "none",
			Allows:  "copy template service.yaml; validate service.yaml",
		}},
	}.Run(t)
}

var linkSteps = map[string]enginetest.Step{
	// link-stacks makes the directory of dev's Stacks a symbolic link.
	"link-stacks": func(w *enginetest.World, target string) {
		link := filepath.Join(w.Dir, "deployment/environments/dev/stacks")
		w.Check(os.RemoveAll(link))
		w.Check(os.Symlink(target, link))
	},
}

func TestUnitDocument(t *testing.T) {
	enginetest.Table{
		Steps: linkSteps,
		Given: "unit dev/db",
		Rows: []enginetest.Row{{
			Name:    "no YAML",
			Given:   "write dev/db {",
			Refuses: "validate",
			Says:    "units/db.yaml:1",
			Allows:  "unit dev/db; validate",
		}, {
			Name:    "a name that differs from the file's",
			Given:   "set dev/db metadata.name data",
			Refuses: "validate",
			Says:    `the name is "data", but the file is named "db"`,
			Allows:  "rename dev/db data; validate",
		}, {
			Name:    "two formats of one document",
			Given:   "copy dev/db deployment/environments/dev/units/db.yml",
			Refuses: "validate",
			Says:    "db.yaml…db.yml",
			Allows:  "remove dev/db; validate",
		}, {
			Name:    "one name in two directories",
			Given:   "copy dev/db deployment/environments/dev/units/more/db.yaml",
			Refuses: "validate",
			Says:    "names are of the environment, not of a directory",
			Allows:  "remove dev/db; validate",
		}, {
			Name:    "a Stack among the Units",
			Given:   "stack dev/shop; copy dev/shop deployment/environments/dev/units/blog.yaml",
			Refuses: "validate",
			Says:    "a Stack does not belong in deployment/environments/dev/units",
			Allows:  "remove dev/blog; validate",
		}, {
			Name:    "a variable that the module lacks",
			Given:   "var dev/db colour red",
			Refuses: "validate",
			Says:    `declares no variable "colour"`,
			Allows:  `write modules/db/more.tf variable "colour" {}; validate`,
		}, {
			Name:    "a reserved environment variable",
			Given:   "set dev/db spec.env {GITOPSCTR_TOKEN: text}",
			Refuses: "validate",
			Says:    "/spec/env/GITOPSCTR_TOKEN",
			Allows:  "set dev/db spec.env {REGION: north}; validate",
		}, {
			Name:    "an input in Git LFS",
			Given:   `write .gitattributes *.bin filter=lfs; write modules/db/data.bin ` + lfsPointer,
			Refuses: "validate",
			Says:    "Git LFS",
			Allows:  "set dev/db spec.source.inputs [main.tf, release]; validate",
		}, {
			Name:    "a driver that the build omits",
			Given:   "image dev/img; omit-driver OciImages",
			Refuses: "validate",
			Says:    "img.yaml:2:7: /kind…install the complete build",
			Allows:  "reset-engine; validate",
		}, {
			Name:    "a kind that no driver renders",
			Given:   "manifests dev/web; remove-driver KubernetesManifests",
			Refuses: "validate",
			Says:    "/kind…render",
			Allows:  "reset-engine; validate",
		}, {
			Name:    "a directory that links out of the repository",
			Given:   "link-stacks ../../../..",
			Refuses: "validate",
			Says:    "deployment/environments/dev/stacks",
			Allows:  "link-stacks ../../../modules/db; validate",
		}, {
			Name:   "a deployed file outside the environment",
			Given:  "copy dev/db other/db.yaml; set other/db.yaml spec.env {GITOPSCTR_TOKEN: text}; push",
			Skips:  "apply -e dev -f other --dry-run",
			Says:   "WARN other/db.yaml…/spec/env/GITOPSCTR_TOKEN",
			Allows: "copy dev/db other/db.yaml; push; apply -e dev -f other --dry-run; omits WARN",
		}, {
			Name: "a missing values file",
			Given: `manifests dev/web
				set dev/web spec.materialize {type: helm, releaseName: web, namespace: shop, values: {}, valuesFiles: [dev.yaml]}`,
			Skips:  "validate",
			Says:   `there is no values file "modules/web/dev.yaml"`,
			Allows: "write modules/web/dev.yaml {}; validate; omits values file",
		}, {
			Name:    "one state for two Units",
			Given:   "unit dev/app; replace dev/app /state/dev/app /state/dev/db",
			Refuses: "validate",
			Says:    "Unit app of environment dev…also has",
			Allows:  "unit dev/app; validate",
		}, {
			Name:    "the state of an unselected environment",
			Given:   "copy dev/db deployment/environments/prod/units/db.yaml",
			Refuses: "validate -e dev",
			Says:    "Unit db of environment prod…also has",
			Allows:  "unit prod/db; validate -e dev",
		}},
	}.Run(t)
}

var lfsPointer = `version https://git-lfs.github.com/spec/v1\noid sha256:` + strings.Repeat("0", 64) + `\nsize 1`

func TestReferences(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; unit prod/db",
		Rows: []enginetest.Row{{
			Name:    "a cycle",
			Given:   "unit dev/db app",
			Refuses: "validate",
			Says:    "Units wait for each other: app -> db -> app",
			Allows:  "unit dev/app; validate",
		}, {
			Name: "a cycle across environments",
			Given: `var dev/db input {fromReceipt: {environment: prod, unit: db, pointer: /outputs/release}}
				var prod/db input {fromReceipt: {environment: dev, unit: app, pointer: /outputs/release}}`,
			Refuses: "validate",
			Says:    "Units wait for each other",
			Allows:  "unit dev/app; validate",
		}, {
			Name:    "an unknown environment",
			Given:   "var prod/db input {fromReceipt: {environment: deb, unit: db, pointer: /outputs/release}}",
			Refuses: "validate",
			Says:    `there is no environment "deb" to read db from`,
			Allows:  "replace prod/db deb dev; validate",
		}, {
			Name:    "an output that is not recorded",
			Given:   "replace dev/app /outputs/release /outputs/size",
			Refuses: "validate",
			Says:    "/outputs/size",
			Allows:  "set dev/db spec.terraform.observeOutputs [size]; validate",
		}, {
			Name:    "an output that is not declared",
			Given:   "set dev/app spec.secretEnv {PASSWORD: {fromOutput: {unit: db, name: password}}}",
			Refuses: "validate",
			Says:    `Unit db declares no output "password"`,
			Allows:  `write modules/db/more.tf output "password" { value = 1 }; validate`,
		}, {
			Name:    "a value that the Environment lacks",
			Given:   "var dev/db size {fromEnvironment: {pointer: /parameters/size}}",
			Refuses: "validate",
			Says:    "/parameters/size",
			Allows:  "set dev spec.parameters.size 2; validate",
		}, {
			Name:    "a pointer through the Environment's spec",
			Given:   "set dev spec.parameters.size 2; var dev/db size {fromEnvironment: {pointer: /spec/parameters/size}}",
			Refuses: "validate",
			Says:    `there is no "spec"`,
			Allows:  "replace dev/db /spec/parameters /parameters; deploy dev; live dev/db v1 size=2",
		}, {
			Name:    "a pointer to the Environment's policy",
			Given:   "set dev spec.policy.destroy approve; var dev/db size {fromEnvironment: {pointer: /policy/destroy}}",
			Refuses: "validate",
			Says:    `there is no "policy"`,
			Allows:  "replace dev/db /policy/destroy /name; deploy dev; live dev/db v1 size=dev",
		}, {
			Name:    "a promoted field that no Unit can have",
			Given:   "var prod/db size {fromPromotion: {pointer: /nothing}}",
			Refuses: "validate",
			Says:    "/nothing",
			Allows:  "var prod/db size {fromPromotion: {pointer: /source/path}}; validate",
		}},
	}.Run(t)
}

func TestStacksAndTemplates(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop",
		Rows: []enginetest.Row{{
			Name:    "a Stack whose name differs from the file's",
			Given:   "set dev/shop metadata.name blog",
			Refuses: "validate",
			Says:    "stacks/shop.yaml…blog",
			Allows:  "stack dev/shop; validate",
		}, {
			Name:    "a template whose name differs from the file's",
			Given:   "set template metadata.name other",
			Refuses: "validate",
			Says:    "service.yaml…other",
			Allows:  "set template metadata.name service; validate",
		}, {
			Name:    "a missing parameter",
			Given:   "set template spec.parameters [{name: size, type: string}]",
			Refuses: "validate",
			Says:    "size",
			Allows:  "set dev/shop spec.parameters.size big; validate",
		}, {
			Name:    "an invalid Unit",
			Given:   "set dev/shop spec.overrides.api.colour red",
			Refuses: "validate",
			Says:    "colour",
			Allows:  "set dev/shop spec.overrides.api {timeout: 5m}; validate",
		}, {
			Name:    "a variable that the module lacks",
			Given:   "set template spec.unitTemplates.api.spec.terraform.variables.colour red",
			Refuses: "validate",
			Says:    `service.yaml…declares no variable "colour"`,
			Allows:  `write modules/shop/more.tf variable "colour" {}; validate`,
		}, {
			Name:    "an invalid template that no Stack uses",
			Given:   "remove dev/shop; set template spec.unitTemplates.api.dependsOn [none]",
			Refuses: "validate",
			Says:    "none",
			Allows:  "unset template spec.unitTemplates.api.dependsOn; validate",
		}, {
			Name:    "an added field that only the expansion shows",
			Given:   "set dev/shop spec.overrides.api {timeout: 5m}",
			Refuses: "validate --portable",
			Says:    "/spec/unitTemplates/api/spec/timeout",
			Allows:  "validate",
		}, {
			Name:    "an invalid address",
			Given:   `set template spec {source: {fromGit: {repository: "https://", revision: main, path: service.yaml}}}`,
			Refuses: "validate",
			Says:    "/spec/source/fromGit/repository:",
			Allows:  "set template spec.source.fromGit.repository .; validate",
		}, {
			Name:    "a password in an address",
			Given:   `set template spec {source: {fromGit: {repository: "https://user:secret@forge.invalid/a/b", revision: main, path: service.yaml}}}`,
			Refuses: "validate",
			Says:    "contains a user name or password",
			Allows:  "omits secret@; set template spec.source.fromGit.repository ssh://git@forge.invalid/a/b; validate",
		}},
	}.Run(t)
}
