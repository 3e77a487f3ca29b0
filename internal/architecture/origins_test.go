package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestOnlyOriginReadsPromotionRecords keeps the paths and decoders of those records out of the other packages.
func TestOnlyOriginReadsPromotionRecords(t *testing.T) {
	t.Parallel()
	access := regexp.MustCompile(`\b(promotionrecord\.(Path|PlanPath|Decode)|resource\.PromotionStem)\b`)
	allowed := []string{
		"state/origin/promotions.go", "state/origin/records.go",
		// These write the records.
		"deploy/builder/promoted_units.go", "engine/apply/purpose.go", "engine/promote/promotion.go", "engine/rollback/promoted.go",
		// These list, validate or keep every file of a branch, and interpret no promotion.
		"state/observed/scan.go", "state/observed/schemas.go", "state/desired/undeclared.go",
	}
	for _, p := range listPackages(t) {
		for _, file := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			name := strings.TrimPrefix(p.ImportPath, module+"/internal/") + "/" + file
			if found := access.Find(text); found != nil && !slices.Contains(allowed, name) {
				t.Errorf("%s uses %s; read promotions through state/origin", name, found)
			}
		}
	}
}
