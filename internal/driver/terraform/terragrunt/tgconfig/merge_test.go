package tgconfig

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestMergeStrategies(t *testing.T) {
	t.Parallel()
	const (
		disabled = "dependency \"db\" {\nconfig_path = \"../old\"\nenabled = false\n}\n"
		enabled  = "dependency \"db\" { config_path = \"../db\" }\n"
	)
	tag := func(name string) string { return "inputs = { tags = { " + name + " = 1 } }\n" }
	for name, c := range map[string]struct {
		strategy, root, unit, autoinclude string
		wantTags, wantDependency          string
	}{
		"an autoinclude replaces an input and a dependency": {strategy: "shallow", unit: tag("unit") + disabled,
			autoinclude: tag("stack") + enabled, wantTags: "stack", wantDependency: "db"},
		"an autoinclude keeps the others": {strategy: "shallow", unit: tag("unit") + enabled,
			autoinclude: "inputs = { size = 1 }\n", wantTags: "unit", wantDependency: "db"},
		"a deep include adds to an autoinclude": {strategy: "deep", root: tag("root"), unit: tag("unit"),
			autoinclude: tag("stack"), wantTags: "root stack"},
		"a shallow include": {strategy: "shallow", root: tag("root") + disabled, unit: tag("unit") + enabled,
			wantTags: "unit", wantDependency: "db"},
		"a deep include": {strategy: "deep", root: tag("root") + disabled, unit: tag("unit") + enabled, wantTags: "root unit"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const generated = "dev/" + StackDir + "/"
			include := "include \"root\" {\npath = find_in_parent_folders(\"root.hcl\")\nmerge_strategy = \"" + c.strategy + "\"\n}\n"
			u, err := readerOf(files{
				"root.hcl":          c.root,
				"app/" + ConfigFile: include + c.unit,
				"dev/" + StackFile:  "unit \"app\" {\nsource = \"../app\"\npath = \"app\"\nautoinclude {\n" + c.autoinclude + "}\n}\n",
			}).ReadGenerated("dev", generated+"app", nil)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(keys(config.Fields(u.Inputs["tags"])), " "); got != c.wantTags {
				t.Errorf("want the tags %q, got %q", c.wantTags, got)
			}
			if got := strings.TrimPrefix(strings.Join(u.Dependencies, " "), generated); got != c.wantDependency {
				t.Errorf("want the dependency %q, got %q", c.wantDependency, got)
			}
		})
	}
}
