package adopt

import "testing"

func TestRemoteStates(t *testing.T) {
	t.Parallel()
	reads := func(key, arguments string) string {
		return "data \"terraform_remote_state\" \"s\" {\nbackend = \"s3\"\nconfig = {\n" + s3Settings(key) + "}\n" + arguments + "\n}\n"
	}
	const (
		outputs = "output \"id\" { value = 1 }\noutput \"maybe\" { value = null }\noutput \"password\" { value = 1 }\n" +
			"output \"pin\" {\nvalue = 1\nsensitive = true\n}\n"
		uses = `locals { all = [data.terraform_remote_state.s.outputs["id"], data.terraform_remote_state.s.outputs.pin,
			data.terraform_remote_state.s.outputs.password, try(data.terraform_remote_state.s.outputs.maybe, 0)] }`
	)
	pair := func(consumer string) files {
		return files{"net/main.tf": s3("net") + outputs, "app/main.tf": s3("app") + consumer}
	}
	cloud := func(name string) string {
		return "terraform {\ncloud {\norganization = \"o\"\nworkspaces { name = \"" + name + "\" }\n}\n}\n"
	}
	linked, unlinked := list("production/app reads=net", "production/net"), list("production/app", "production/net")
	checkLayouts(t, map[string]layout{
		"secret and optional outputs are not observed": {
			files: pair(reads("net", "") + uses), units: list("production/app reads=net,id", "production/net observes=id"),
		},
		"an existing producer keeps its outputs": {
			files: pair(reads("net", "") + uses), existing: []ExistingUnit{{Environment: "production", Name: "net", SourcePath: "net"}}, units: linked,
		},
		"for_each":         {files: pair(reads("${each.key}", `for_each = toset(["net"])`)), units: linked},
		"count of zero":    {files: pair(reads("net", "count = 0")), units: unlinked},
		"its own state":    {files: pair(reads("app", "")), units: unlinked},
		"a computed key":   {files: pair(reads("${local.a}", "") + "locals { a = file(local.a) }"), units: unlinked, notes: list(noteUnknownState)},
		"a named producer": {files: pair(reads("${data.x.y.z}", "")), answers: Answers{RemoteStates: list("app:net")}, units: linked},
		"through a variable, a local and a module": {
			files: files{"net/main.tf": s3("net"), "m/main.tf": reads("${var.key}", ""), "app/terraform.tfvars": `size = "NET"`,
				"app/main.tf": s3("app") + sized + "locals { key = lower(var.size) }\nmodule \"m\" {\nsource = \"../m\"\nkey = local.key\n}"},
			units: linked,
		},
		"a workspace as an argument or in the key": {
			files: files{"net/main.tf": s3("net") + workspaced, "a/main.tf": s3("a") + reads("net", "workspace = terraform.workspace"),
				"b/main.tf": s3("b") + reads("env:/${terraform.workspace}/net", "")},
			answers: Answers{Environments: list("qa"), Workspaces: list("{environment}")},
			units:   list("qa/a workspace=qa reads=net", "qa/b workspace=qa reads=net", "qa/net workspace=qa"),
		},
		"tfe_outputs": {
			files: files{"net/main.tf": cloud("net"), "app/main.tf": cloud("app") + `data "tfe_outputs" "n" { workspace = "net" }`}, units: linked,
		},
		"a cycle": {
			files: files{"net/main.tf": s3("net") + reads("app", ""), "app/main.tf": s3("app") + reads("net", "")}, units: linked, notes: list(noteCycle),
		},
		"another environment": {
			files: files{"prod/net/main.tf": s3("net"), "dev/app/main.tf": s3("app") + reads("net", "")},
			units: list("dev/app reads=prod:net", "prod/net"),
		},
		"a skipped producer": {
			files: files{"net/main.tf": s3("net") + sized, "net/x.tfvars": "size = 2", "app/main.tf": s3("app") + reads("net", "")},
			notes: list(askProducer, askVarFile),
		},
		"a producer that may be among the skipped roots": {
			files: files{"net/main.tf": partial, "app/main.tf": s3("app") + reads("net", "")}, notes: list(askPossibleProducer, askBackend),
		},
	})
}
