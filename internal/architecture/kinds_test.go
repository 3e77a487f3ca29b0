package architecture

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// TestTheControllerNamesNoKind ensures that a new kind needs no change in these layers.
func TestTheControllerNamesNoKind(t *testing.T) {
	t.Parallel()
	const fix = "use driver.Capabilities, driver.Analysis or resource.UnitKind"
	for _, p := range listPackages(t) {
		layer, _ := layerOf(p.ImportPath)
		isFixture := slices.Equal(onlyFor[p.ImportPath], []string{"tests"})
		if isFixture || !slices.Contains([]string{"state", "deploy", "inspect", "engine"}, layer) {
			continue
		}
		for _, imported := range p.Imports {
			if layer, _ := layerOf(imported); layer == "driver/*" {
				t.Errorf("%s imports %s; %s", p.ImportPath, imported, fix)
			}
		}
		for _, file := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range resource.UnitKinds() {
				kind, _ := resource.UnitKindOf(name)
				if strings.Contains(string(text), strconv.Quote(name)) || strings.Contains(string(text), strconv.Quote(kind.Driver)) {
					t.Errorf("%s/%s names the kind %s; %s", p.ImportPath, file, name, fix)
				}
			}
		}
	}
}
