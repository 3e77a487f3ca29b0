package adopt

import "testing"

func TestVarFiles(t *testing.T) {
	t.Parallel()
	two := files{"app/main.tf": s3("app") + sized, "app/blue.tfvars": "size = 2", "app/green.tfvars.json": `{"size": 3}`, "dns/main.tf": s3("dns")}
	named := files{"app/main.tf": s3("app") + sized, "app/prod.tfvars": "size = 3", "extra.in": "size = 4"}
	stray := files{"app/main.tf": s3("app") + sized, "app/large.tfvars": "size = 9", "app/example.tfvars": "size = 0"}
	checkLayouts(t, map[string]layout{
		"the only file names the environment": {
			files: files{"app/main.tf": s3("app") + sized, "app/prod.tfvars": "size = 3"},
			units: list("prod/app vars=prod.tfvars"), notes: list(noteAssumedFile),
		},
		"two files cannot share a state": {files: two, units: list("production/dns"), notes: list(askSharedState, noteFallback)},
		"a general workspace leaves other roots alone": {
			files: two, answers: Answers{Workspaces: list("{dir}-{environment}"), Environments: list("dns:blue")},
			units: list("blue/app workspace=app-blue vars=blue.tfvars", "blue/dns", "green/app workspace=app-green vars=green.tfvars.json"),
			notes: list(noteNoWorkspace),
		},
		"an unexplained file is a question": {files: stray, notes: list(askVarFile)},
		"the answer is that file":           {files: stray, answers: Answers{VarFiles: list("app:large.tfvars")}, units: list("production/app vars=large.tfvars")},
		"the answer is no file":             {files: stray, answers: Answers{VarFiles: list("app:")}, units: list("production/app")},
		"the answer does not exist":         {files: stray, answers: Answers{VarFiles: list("../../x.tfvars")}, notes: list(askMissingFile)},
		"an answer adds to the detected file": {files: named, answers: Answers{VarFiles: list("app:../extra.in")},
			units: list("prod/app vars=prod.tfvars,../extra.in"), notes: list(noteAssumedFile)},
		"answers that name all files give their order": {files: named, answers: Answers{VarFiles: list("app:../extra.in", "app:prod.tfvars")},
			units: list("prod/app vars=../extra.in,prod.tfvars")},
		"an empty answer drops the detected file": {files: named, answers: Answers{VarFiles: list("app:", "app:../extra.in")},
			units: list("prod/app vars=../extra.in"), notes: list(noteLeftOutFile)},
		"another spelling of the environment is a question": {
			files: files{"prod/app/main.tf": s3("app") + sized, "vars/production.tfvars": "size = 3"}, notes: list(askVarFile),
		},
		"central files apply from general to specific": {
			files: files{"roots/app/main.tf": s3("app") + sized, "roots/db/main.tf": s3("db") + sized,
				"vars/qa/app.tfvars": "size = 2", "vars/qa/common.tfvars": "size = 3"},
			units: list("qa/app vars=../../vars/qa/common.tfvars,../../vars/qa/app.tfvars", "qa/db vars=../../vars/qa/common.tfvars"),
			notes: list(noteAssumedFile, noteAssumedEnvironments),
		},
	})
}

func TestStates(t *testing.T) {
	t.Parallel()
	checkLayouts(t, map[string]layout{
		"backend files with qualifiers": {
			files: files{"main.tf": partial, "dev.123.s3.tfbackend": s3Settings("a"), "prod.eu.tfbackend": s3Settings("b"), "prod.us.tfbackend": s3Settings("c")},
			units: list("dev/shop backend=dev.123.s3.tfbackend", "prod-eu/shop backend=prod.eu.tfbackend", "prod-us/shop backend=prod.us.tfbackend"),
		},
		"backend files are recognized by their contents": {
			files: files{"main.tf": partial + sized, "env/fix/backend.tfvars": s3Settings("a"), "env/fix/terraform.tfvars": "size = 2",
				"backend-qa.hcl": s3Settings("b"), "qa.tfvars": "size = 3", "nginx.conf": "server {}"},
			units: list("fix/shop backend=env/fix/backend.tfvars vars=env/fix/terraform.tfvars", "qa/shop backend=backend-qa.hcl vars=qa.tfvars"),
		},
		"a partial backend is a question": {files: files{"main.tf": partial}, notes: list(askBackend)},
		"an unrelated Terragrunt unit does not hide a root": {
			files: files{"app/main.tf": partial, "other/terragrunt.hcl": ""}, notes: list(askBackend),
		},
		"general settings leave a complete backend alone": {
			files:   files{"app/main.tf": partial, "dns/main.tf": s3("dns")},
			answers: Answers{Environments: list("production,qa"), BackendConfig: list("bucket=b", "key=env:/{environment}/{path}", "app@qa:bucket=q")},
			units:   list("production/app bucket=b key=env:/production/app", "production/dns", "qa/app bucket=q key=env:/qa/app"),
			notes:   list(noteNoBackendConfig),
		},
		"a workspace in a called module is a question": {
			files: files{"app/main.tf": s3("app") + `module "m" { source = "../m" }`, "m/main.tf": workspaced}, notes: list(askWorkspace),
		},
		"roots with workspaces are not environments": {
			files:   files{"environments/app/main.tf": s3("app") + workspaced},
			answers: Answers{Environments: list("a,b"), Workspaces: list("{2}-{environment}")},
			units:   list("a/app workspace=app-a", "b/app workspace=app-b"),
		},
		"a map lists the workspaces": {
			files: files{"main.tf": s3("app") + "locals {\n sizes = { Blue = 1, green = 2 }\n size = local.sizes[terraform.workspace]\n}"},
			units: list("blue/shop workspace=Blue", "green/shop workspace=green"), notes: list(noteMapWorkspaces),
		},
	})
}

func TestUnusualRoots(t *testing.T) {
	t.Parallel()
	checkLayouts(t, map[string]layout{
		"one root does not stop the others": {
			files: files{"broken/main.tf": "resource {", "local/main.tf": `provider "x" {}`, "old/main.tf": partial,
				"app/main.tf": s3("app") + "variable \"v\" {\n type = object({\n a = number\n })\n}\n"},
			answers: Answers{Exclude: list("o*")},
			units:   list("production/app"), notes: list(askUnreadable, askLocalState, noteMissingVariable),
		},
		"inputs leave out nested roots only": {
			files: files{"main.tf": s3("top"), "sub/dns/main.tf": s3("dns"), "sub/policies/a.json": ""},
			units: list("production/shop inputs=*,sub/policies/**/*", "production/sub-dns"),
		},
		"values are typed and secrets stay out": {
			files:   files{"main.tf": s3("a") + sized + "variable \"zones\" { type = list(string) }\nvariable \"pin\" { sensitive = true }\n"},
			answers: Answers{Variables: list("size=2", `zones=["a"]`, "pin=1234")},
			units:   list(`production/shop size="2" zones=["a"]`), notes: list(noteSecretVariable),
		},
		"a moved Unit is not proposed twice": {
			files:    files{"shared/main.tf": s3("a")},
			existing: []ExistingUnit{{Environment: "shared", Name: "base", SourcePath: "shared"}}, units: list("shared/base"),
		},
		"parallel directories may be environments": {
			files: files{"a/x/main.tf": s3("1"), "a/y/main.tf": s3("2"), "b/x/main.tf": s3("3"), "b/y/main.tf": s3("4")},
			units: list("production/a-x", "production/a-y", "production/b-x", "production/b-y"), notes: list(noteParallelTrees),
		},
	})
}
