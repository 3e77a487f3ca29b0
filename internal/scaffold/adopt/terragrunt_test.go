package adopt

import (
	"errors"
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

const includeRoot = "include \"root\" { path = find_in_parent_folders(\"root.hcl\") }\n"

func stateAt(key string) string {
	return "remote_state {\nbackend = \"s3\"\nconfig = { bucket = \"b\", key = \"" + key + "\" }\n}\n"
}

func usesModule(name string) string {
	return includeRoot + "terraform { source = \"${get_repo_root()}/modules//" + name + "\" }\n"
}

func needs(dir string) string { return "dependency \"d\" { config_path = \"" + dir + "\" }\n" }

// inPlace adds a root.hcl and a module to a repository.
func inPlace(more files) files {
	all := files{"root.hcl": stateAt("${path_relative_to_include()}"), "modules/m/main.tf": partial + sized}
	maps.Copy(all, more)
	return all
}

func TestTerragruntInPlace(t *testing.T) {
	t.Parallel()
	const unit = " terragrunt"
	one := inPlace(files{"dev/app/terragrunt.hcl": usesModule("m")})
	checkLayouts(t, map[string]layout{
		"dependencies, also on another environment": {
			files: inPlace(files{"eu/dev/app/terragrunt.hcl": usesModule("m") + needs("../db") + `dependencies { paths = ["../../shared/dns"] }`,
				"eu/dev/db/terragrunt.hcl": usesModule("m"), "eu/shared/dns/terragrunt.hcl": usesModule("m")}),
			units: list("dev/app terragrunt needs=db needs=shared:dns", "dev/db"+unit, "shared/dns"+unit),
		},
		"a nested unit is not an input": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m"), "dev/app/dns/terragrunt.hcl": usesModule("m")}),
			units: list("dev/app"+unit+" inputs=*", "dev/app-dns"+unit),
		},
		"a disabled unit": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m") + needs("../old"), "dev/old/terragrunt.hcl": usesModule("m") + "skip = true"}),
			units: list("dev/app" + unit), notes: list(noteExcluded, noteNotAdopted),
		},
		"a shared state": {
			files: inPlace(files{"root.hcl": stateAt("one"), "dev/a/terragrunt.hcl": usesModule("m"), "dev/b/terragrunt.hcl": usesModule("m")}),
			notes: list(askSharedState),
		},
		"states that only a command tells apart": {
			files: inPlace(files{"root.hcl": stateAt(`${run_cmd("pwd")}`), "dev/a/terragrunt.hcl": usesModule("m"), "dev/b/terragrunt.hcl": usesModule("m")}),
			units: list("dev/a"+unit, "dev/b"+unit),
		},
		"no backend":        {files: files{"app/terragrunt.hcl": "", "app/main.tf": ""}, notes: list(askLocalState)},
		"a missing include": {files: files{"app/terragrunt.hcl": usesModule("m")}, notes: list(askUnreadableUnit)},
		"JSON syntax": {
			files: inPlace(files{"dev/db/terragrunt.hcl": usesModule("m"), "dev/app/terragrunt.hcl.json": `{"locals": [{"m": "m"}],
				"include": {"path": "${find_in_parent_folders(\"root.hcl\")}"}, "terraform": {"source": "../../modules/${local.m}"},
				"dependency": {"db": {"config_path": "../db"}}}`}),
			units: list("dev/app terragrunt needs=db", "dev/db"+unit),
		},
		"malformed JSON": {files: files{"app/terragrunt.hcl.json": "{"}, notes: list(askUnreadableUnit)},
		"a Terraform root reads a unit's state": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m"), "dev/web/main.tf": s3("web") +
				"data \"terraform_remote_state\" \"s\" {\nbackend = \"s3\"\nconfig = {\n" + s3Settings("dev/app") + "}\n}\n"}),
			units: list("dev/app"+unit, "dev/web reads=app"),
		},
		"tools": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m") + `terraform_binary = "tofu"`, "a.sh": "TG_VERSION=v1.0.6"}),
			units: list("dev/app opentofu terragrunt1.0.6"),
		},
		"a version file keeps the version": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m"), ".terragrunt-version": "1.0.7", "a.sh": "TG_VERSION=v1.0.6"}),
			units: list("dev/app" + unit), notes: list(noteConflictingPins),
		},
		"a rendered file is ignored": {
			files: inPlace(files{"dev/app/terragrunt.hcl": usesModule("m"), "dev/app/terragrunt.rendered.json": "{}"}), units: list("dev/app" + unit),
		},
		"answers": {
			files: one, answers: Answers{Workspaces: list("blue"), Variables: list("size=2")}, units: list("dev/app" + unit + ` workspace=blue size="2"`),
		},
		"a converted unit gets no second Unit": {
			files: one, existing: existing(t, "dev", "web", "{source: {path: modules/m}, terraform: {backend: {key: dev/app}}}"), units: list("dev/web" + unit),
		},
		"another converted unit has the same module": {
			files: one, existing: existing(t, "dev", "web", "{source: {path: modules/m}, terraform: {backend: {key: dev/web}}}"), units: list("dev/app" + unit),
		},
	})
	_, err := Propose(treeOf(one), Options{Environment: "dev", Answers: Answers{BackendConfig: list("bucket=c")}})
	if _, ok := errors.AsType[*answerflag.Error](err); !ok {
		t.Errorf("want an error for backend settings that Terragrunt would not get, got %v", err)
	}
}

func TestTerragruntEnvironmentByVariable(t *testing.T) {
	t.Parallel()
	by := func(call string) files {
		return inPlace(files{"root.hcl": stateAt("${" + call + "}/${path_relative_to_include()}"), "env/cloud/app/terragrunt.hcl": usesModule("m")})
	}
	unit := func(environment, value string) string {
		return environment + "/app terragrunt STAGE=" + value
	}
	staged := by(`get_env("STAGE", "Dev")`)
	checkLayouts(t, map[string]layout{
		"the default":            {files: staged, units: list(unit("dev", "Dev")), notes: list(noteDefaultSelector("STAGE"))},
		"no default":             {files: by(`get_env("STAGE")`), notes: list(askSelector("STAGE"))},
		"the answers":            {files: by(`get_env("STAGE")`), answers: Answers{Environments: list("qa,prod")}, units: list(unit("prod", "prod"), unit("qa", "qa"))},
		"an answer for the root": {files: staged, answers: Answers{Environments: list("env:qa")}, units: list(unit("qa", "qa"))},
		"one more environment": {
			files: staged, answers: Answers{Environment: "production"}, existing: existing(t, "qa", "app", "{source: {path: env/cloud/app}, env: {STAGE: qa}}"),
			units: list(unit("production", "production")),
		},
		"a second run": {
			files: staged, existing: existing(t, "qa", "app", "{source: {path: env/cloud/app}, env: {STAGE: QA1}}"), units: list(unit("qa", "QA1")),
		},
		"a directory names the environment too": {
			files: inPlace(files{"root.hcl": staged["root.hcl"], "prod/app/terragrunt.hcl": usesModule("m")}),
			units: list(unit("prod", "prod")), notes: list(noteAssumedSelector("STAGE")),
		},
		"a variable that leaves the state alone": {
			files: inPlace(files{"app/terragrunt.hcl": usesModule("m") + `inputs = { size = get_env("STAGE", "dev") }`}),
			units: list("production/app terragrunt"), notes: list(noteJobVariables),
		},
	})
}
