package adopt

import "testing"

func TestEntriesThatDependOnEachOtherAreOneEnvironment(t *testing.T) {
	t.Parallel()
	reading := func(key string) string {
		return "data \"terraform_remote_state\" \"s\" {\nbackend = \"s3\"\nconfig = {\n" + s3Settings(key) + "}\n}\n"
	}
	components := files{"env/api/main.tf": s3("api") + reading("zone"), "env/hosted_zone/main.tf": s3("zone"), "env/logs/main.tf": s3("logs")}
	checkLayouts(t, map[string]layout{
		"a remote state": {files: components, units: list("production/api reads=hosted-zone", "production/hosted-zone", "production/logs")},
		"a Terragrunt dependency": {
			files: files{"env/api/main.tf": s3("api"), "env/api/terragrunt.hcl": `dependency "zone" { config_path = "../hosted_zone" }`,
				"env/hosted_zone/main.tf": s3("zone"), "env/hosted_zone/terragrunt.hcl": ""},
			units: list("production/api terragrunt needs=hosted-zone", "production/hosted-zone terragrunt"),
		},
		"no dependency": {files: files{"env/blue/main.tf": s3("blue"), "env/green/main.tf": s3("green")}, units: list("blue/shop", "green/shop")},
		"a shared environment": {
			files: files{"env/blue/main.tf": s3("blue") + reading("shared"), "env/shared/main.tf": s3("shared")},
			units: list("blue/shop reads=shared:shop", "shared/shop"),
		},
		"a known environment": {
			files: files{"env/prod/main.tf": s3("prod") + reading("core"), "env/core/main.tf": s3("core")},
			units: list("core/shop", "prod/shop reads=core:shop"),
		},
		"the user names one": {
			files: components, answers: Answers{Environments: list("api")},
			units: list("api/shop reads=hosted-zone:shop", "hosted-zone/shop", "logs/shop"),
		},
		"Units in separate environments stay": {
			files: components, units: list("api/shop reads=hosted-zone:shop", "hosted-zone/shop", "logs/shop"),
			existing: []ExistingUnit{{Environment: "api", Name: "shop", SourcePath: "env/api"},
				{Environment: "hosted-zone", Name: "shop", SourcePath: "env/hosted_zone"}, {Environment: "logs", Name: "shop", SourcePath: "env/logs"}},
		},
	})
}
