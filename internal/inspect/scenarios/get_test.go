package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestGetByName(t *testing.T) {
	enginetest.Table{
		Given: "chain; push; get units -e dev --no-headers; omits No resources; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "one name is that document, and several are a list",
			Succeeds: "get unit/alpha/first -e dev -o jsonpath={.metadata.name}",
			Prints:   "¶first¶",
			Then: `get unit alpha/first beta/first -e dev -o jsonpath={.items[*].address.qualifiedName}
				stdout ¶alpha/first beta/first¶`,
		}, {
			Name:     "rows of several families say what they are",
			Succeeds: "get all -e dev --no-headers",
			Prints:   "¶unit/alpha/first Terraform",
			Then:     "stdout ¶stack/beta service; omits ¶UNITS; omits ¶NAME",
		}, {
			Name:     "names may be of several families",
			Succeeds: "get unit/alpha/first stacks/alpha -e dev -o name",
			Prints:   "unit/alpha/first stack/alpha",
			Then:     "omits second; omits beta",
		}, {
			Name:    "columns without a path",
			Refuses: "get units -e dev -o custom-columns=NAME",
			Exit:    cli.ExitUsage,
			Says:    `-o custom-columns: "NAME" is not NAME:PATH, as NAME:.metadata.name`,
			Allows:  "get unit alpha/first -e dev -o custom-columns=NAME:metadata.name --no-headers; stdout ¶first¶; omits NAME",
		}, {
			Name:    "no columns",
			Refuses: "get units -e dev -o custom-columns",
			Exit:    cli.ExitUsage,
			Says:    "needs columns: -o custom-columns=NAME:.metadata.name",
			Allows:  "get units -e dev -o custom-columns=NAME:.metadata.name",
		}, {
			Name:    "a misspelt name among others",
			Refuses: "get units alpha/first alpha/frist -e dev",
			Says:    `no unit "alpha/frist" in environment dev, did you mean "alpha/first"?`,
			Then:    "omits CLEAN",
			Allows:  "get units alpha/first -e dev",
		}, {
			Name:    "a family without a name",
			Refuses: "get unit/ -e dev",
			Exit:    cli.ExitUsage,
			Says:    "unit/ is not FAMILY/NAME, as unit/NAME",
			Allows:  "get unit/alpha/first -e dev",
		}, {
			Name:    "all with names",
			Refuses: "get all alpha beta -e dev",
			Exit:    cli.ExitUsage,
			Says:    "all takes no name… specify its type, for example: gitopsctr get unit/alpha",
			Allows:  "get all -e dev",
		}, {
			Name:    "a misspelt name of another family",
			Refuses: "get unit/alpha/first stack/alhpa -e dev",
			Says:    `no document "stack/alhpa" in environment dev, did you mean "stack/alpha"?`,
			Allows:  "get unit/alpha/first stack/alpha -e dev",
		}, {
			Name:    "an environment among documents",
			Refuses: "get unit/alpha/first environment/dev -e dev",
			Exit:    cli.ExitUsage,
			Says:    "get environments by themselves: they are not documents of an environment",
			Allows:  "get environment/dev",
		}, {
			Name:    "a document that cannot be read hides no other",
			Given:   "checkout desired/dev; write units/beta/first.yaml apiVersion: [; push; checkout main",
			Refuses: "get unit/alpha/first unit/beta/first -e dev -o name",
			Says:    "units/beta/first.yaml:1: not valid YAML",
			Prints:  "¶unit/alpha/first¶",
			Allows:  "branch desired/dev desired/dev~; get unit/alpha/first unit/beta/first -e dev -o name",
		}},
	}.Run(t)
}
