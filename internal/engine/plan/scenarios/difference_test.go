package scenarios

import (
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// Each row plans an edit, then publishes it and reads the causes in status.
func TestPlanAndStatusSayWhatDiffers(t *testing.T) {
	lock := func(aws, comment string) string {
		return fmt.Sprintf(`write modules/app/.terraform.lock.hcl # %s\nprovider "registry.terraform.io/hashicorp/aws" { version = %q }`+
			`\nprovider "registry.terraform.io/hashicorp/null" { version = "3.2.0" }\n`, comment, aws)
	}
	const (
		module   = "write modules/shared/main.tf # two; write modules/shared/variables.tf # two"
		provider = "the provider hashicorp/aws changed from 5.1.0 to 6.0.0"
		noFiles  = "; omits source inputs changed"
	)
	var rows []enginetest.Row
	for _, c := range []struct{ name, edit, plan, status string }{
		{"two files of a module", module, `"local module ../shared changed"`, "local module ../shared changed" + noFiles},
		{"a module and a setting", module + "; var dev/app size 2", `"terraform.variables.size changed… local module ../shared changed"` + noFiles,
			"local module ../shared changed…unit specification changed" + noFiles},
		{"a module and a file", module + "; release app v2", `"source inputs changed… local module ../shared changed"`,
			"source inputs changed…local module ../shared changed"},
		{"a provider", lock("6.0.0", "one"), `"` + provider + `"`, provider},
		{"a provider and its constraint", lock("6.0.0", "one") + "; write modules/app/versions.tf # 6", "modules/app/versions.tf changed… " + provider, provider},
		{"a lock file with the same versions", lock("5.1.0", "two") + "; release app v2", "modules/app/release, modules/app/.terraform.lock.hcl changed",
			"source inputs changed; omits provider"},
		{"a renamed producer", "rename dev/net network; replace dev/app net network", "unit specification changed" + noFiles + "; omits net, network", "network" + noFiles},
		{"a file and a producer with the same values", "release app v2; var dev/net size 2", `"modules/app/release changed"`, "unit specification changed"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: c.edit + "; push", Succeeds: "plan -e dev -o json",
			Then: "stdout " + c.plan + "; apply -e dev --authored --source-revision HEAD; status -e dev; stdout " + c.status})
	}
	rows = append(rows, enginetest.Row{Name: "a renamed producer in a deployment", Given: "rename dev/net network; replace dev/app net network",
		Succeeds: "deploy dev", Then: "prints moved from net" + noFiles})
	rows = append(rows, enginetest.Row{Name: "a promotion", Given: "unit prod/app; deploy dev; promote -e prod --converge --yes; " + lock("6.0.0", "one") + "; deploy dev",
		Succeeds: "promote -e prod --plan -o json", Then: "stdout " + provider})
	const promoted = "unit prod/net; unit prod/app net; deploy dev; promote -e prod --converge --yes; "
	rows = append(rows, enginetest.Row{Name: "a renamed Unit in a promotion", Given: promoted + "rename dev/app api; rename prod/app api; deploy dev",
		Succeeds: "promote -e prod --plan -o json", Then: "stdout moved from app; omits new Unit"})
	rows = append(rows, enginetest.Row{Name: "a new Unit in a promotion", Given: promoted + "unit dev/api; unit prod/api; deploy dev",
		Succeeds: "promote -e prod --plan -o json", Then: "stdout new Unit; omits moved from"})
	enginetest.Table{Rows: rows, Given: `unit dev/net; unit dev/app net; write modules/shared/main.tf # one
		write modules/app/shared.tf module "shared" { source = "../shared" }; ` + lock("5.1.0", "one") + "; deploy dev"}.Run(t)
}
