package adopt

import (
	"fmt"
	"testing"
)

const (
	stackFile = "terragrunt.stack.hcl"
	catalog   = "git::https://example.test/catalog.git//units/"
)

// block returns a unit or stack block whose path is its name.
func block(kind, name, source, more string) string {
	return fmt.Sprintf("%s %q {\nsource = \"%s\"\npath = %[2]q\n%[4]s\n}\n", kind, name, source, more)
}

func TestTerragruntStacks(t *testing.T) {
	t.Parallel()
	const template = "${get_repo_root()}/units/m"
	withTemplate := func(more files) files {
		more["units/m/terragrunt.hcl"] = usesModule(`${try(values.module, "m")}`) + `dependencies { paths = try(values.after, []) }`
		return inPlace(more)
	}
	local := func(name, dir, needs string) string {
		return name + " terragrunt unit=" + dir + needs + " inputs=" + stackFile
	}
	a := local("dev/a", ".terragrunt-stack/a", "")
	one := files{"dev/" + stackFile: block("unit", "a", template, "")}
	checkLayouts(t, map[string]layout{
		"values name a dependency": {
			files: withTemplate(files{"dev/" + stackFile: block("unit", "a", "../units/m", "") + block("unit", "b", template, `values = { after = ["../a"] }`)}),
			units: list(a, local("dev/b", ".terragrunt-stack/b", " needs=a")),
		},
		"autoinclude names a dependency": {
			files: withTemplate(files{"dev/" + stackFile: block("unit", "a", template, "") +
				block("unit", "b", template, "autoinclude {\ndependency \"a\" { config_path = unit.a.path }\n}")}),
			units: list(a, local("dev/b", ".terragrunt-stack/b", " needs=a")),
		},
		"a nested stack for each environment": {
			files: withTemplate(files{
				"envs/" + stackFile:     block("stack", "blue", "../stacks/s", `values = { m = "m" }`) + block("stack", "green", "../stacks/s", `values = { m = "m" }`),
				"stacks/s/" + stackFile: block("unit", "a", template, "values = { module = values.m }")}),
			units: list(
				"blue/a terragrunt unit=.terragrunt-stack/blue/.terragrunt-stack/a inputs="+stackFile,
				"green/a terragrunt unit=.terragrunt-stack/green/.terragrunt-stack/a inputs="+stackFile),
		},
		"a unit with the name of another environment": {
			files: withTemplate(files{"management/org/" + stackFile: block("unit", "prod", template, "")}),
			units: list(local("management/org-prod", ".terragrunt-stack/prod", "")),
		},
		"a unit for each environment": {
			files: withTemplate(files{"live/" + stackFile: block("unit", "dev", template, "") + block("unit", "prod", template, "")}),
			units: list(local("dev/shop", ".terragrunt-stack/dev", ""), local("prod/shop", ".terragrunt-stack/prod", "")),
		},
		"an account with the name of its environment": {
			files: withTemplate(files{"non-prod/eu/dev/shop/" + stackFile: block("unit", "db", template, ""),
				"prod/eu/prod/shop/" + stackFile: block("unit", "db", template, "")}),
			units: list(local("dev/shop-db", ".terragrunt-stack/db", ""), local("prod/shop-db", ".terragrunt-stack/db", "")),
		},
		"a long name loses whole directories": {
			files: withTemplate(files{"non-prod/us-east-1/stateful-lambda-service/" + stackFile: block("unit", "roles/lambda-iam-role-to-dynamodb", template, "")}),
			units: list(local("non-prod/stateful-lambda-service-roles-lambda-iam-role-to-dynamodb", ".terragrunt-stack/roles/lambda-iam-role-to-dynamodb", "")),
		},
		"a unit outside .terragrunt-stack, generated already": {
			files: withTemplate(files{"dev/" + stackFile: block("unit", "a", template, "no_dot_terragrunt_stack = true"), "dev/a/terragrunt.hcl": usesModule("m")}),
			units: list(local("dev/a", "a", "")),
		},
		"a plain unit depends on a generated one": {
			files: withTemplate(files{"dev/s/" + stackFile: one["dev/"+stackFile], "dev/b/terragrunt.hcl": usesModule("m") + needs("../s/.terragrunt-stack/a")}),
			units: list("dev/b terragrunt needs=s-a", local("dev/s-a", ".terragrunt-stack/a", "")),
		},
		"a remote catalog": {
			files: inPlace(files{"dev/env.hcl": "", "dev/dns/terragrunt.hcl": usesModule("m"), "dev/s/" + stackFile: block("unit", "a", catalog+"a", "") +
				block("unit", "b", catalog+"b", `values = { name = "a", paths = { a = "../a", dns = "../../../dns" } }`)}),
			units: list("dev/dns terragrunt", "dev/s-a terragrunt unit=.terragrunt-stack/a",
				"dev/s-b terragrunt unit=.terragrunt-stack/b needs=dns needs=s-a"),
			notes: list(noteAssumed),
		},
		"a remote stack": {files: inPlace(files{"dev/" + stackFile: block("stack", "s", catalog+"s", "")}), notes: list(askStack)},
		"a remote stack, generated already": {
			files: inPlace(files{"dev/" + stackFile: block("stack", "s", catalog+"s", `values = { m = "m" }`),
				"dev/.terragrunt-stack/s/" + stackFile:                       block("unit", "a", catalog+"a", "values = { module = values.m }"),
				"dev/.terragrunt-stack/s/.terragrunt-stack/a/terragrunt.hcl": usesModule("${values.module}"),
				"dev/.terragrunt-stack/removed/terragrunt.hcl":               usesModule("m")}),
			units: list("dev/s-a terragrunt unit=.terragrunt-stack/s/.terragrunt-stack/a extra=modules/m,root.hcl inputs=" + stackFile),
		},
		"a remote unit, generated already": {
			files: inPlace(files{"dev/" + stackFile: block("unit", "a", catalog+"a", ""), "dev/.terragrunt-stack/a/terragrunt.hcl": usesModule("m")}),
			units: list("dev/a terragrunt unit=.terragrunt-stack/a extra=modules/m,root.hcl inputs=" + stackFile),
		},
		"a remote stack with a local template, generated already": {
			files: withTemplate(files{"dev/" + stackFile: block("stack", "s", catalog+"s", ""),
				"dev/.terragrunt-stack/s/" + stackFile: block("unit", "a", template, "")}),
			units: list("dev/s-a terragrunt unit=.terragrunt-stack/s/.terragrunt-stack/a extra=modules/m,root.hcl,units/m inputs=" + stackFile),
		},
		"a local template, generated already": {
			files: withTemplate(files{"dev/" + stackFile: one["dev/"+stackFile], "dev/.terragrunt-stack/a/terragrunt.hcl": usesModule("m")}),
			units: list(a),
		},
		"a computed path":    {files: withTemplate(files{"dev/" + stackFile: "unit \"a\" {\nsource = \"../units/m\"\npath = run_cmd(\"x\")\n}"}), notes: list(askStack)},
		"a missing template": {files: inPlace(one), notes: list(askUnreadableUnit)},
		"a stack that generates itself": {
			files: files{"dev/" + stackFile: block("stack", "s", "../s", ""), "s/" + stackFile: block("stack", "s", "${get_repo_root()}/s", "")}, notes: list(askStack),
		},
		"an unused template of a stack": {files: withTemplate(files{"stacks/s/" + stackFile: block("unit", "a", template, "values = values")})},
		"a shared state": {
			files: withTemplate(files{"root.hcl": stateAt("one"), "dev/" + stackFile: block("unit", "a", template, "") + block("unit", "b", template, "")}),
			notes: list(askSharedState),
		},
		"a renamed Unit": {
			files:    withTemplate(files{"dev/" + stackFile: block("unit", "a", template, "") + block("unit", "b", template, "")}),
			existing: existing(t, "dev", "web", "{source: {path: dev}, terraform: {terragrunt: {unit: .terragrunt-stack/b}}}"),
			units:    list(a, local("dev/web", ".terragrunt-stack/b", "")),
		},
	})
}
