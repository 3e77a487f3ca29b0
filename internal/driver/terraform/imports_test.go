package terraform_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

const importedZone = `import {
  to = terraform_data.zone
  id = "made-by-hand"
}
resource "terraform_data" "zone" {}
`

// replacedImport imports a resource that its configuration then replaces.
const replacedImport = `import {
  to = terraform_data.cache
  id = "made-by-hand"
}
resource "terraform_data" "cache" {
  triggers_replace = "another engine"
}
`

// adoptionReviewer refuses an empty state, as the reviewer of an existing Unit does.
type adoptionReviewer struct{ driver.Reviewer }

func (adoptionReviewer) Review(_ context.Context, p driver.Proposal) error {
	if p.EmptyState {
		return errors.New("nothing to adopt")
	}
	return nil
}

func TestImportIsNoResourceInTheState(t *testing.T) {
	t.Parallel()
	withEachTool(t, func(t *testing.T, tool string) {
		database := map[string]string{"db.tf": `resource "terraform_data" "db" {}`}
		f := newFixture(t, map[string]string{"main.tf": backendBlock + importedZone})
		d := newDriver(t, func(o *terraform.Options) { o.Tool = tool })
		deployed := driver.Previous{Result: document.NewMap(), State: "resources"}
		lost, moved, existing := f.with(plainSpec), f.with(plainSpec), f.with(plainSpec)
		lost.Previous, moved.Previous = deployed, deployed
		drivertest.Wire(&moved, drivertest.Stubs{MovedFrom: func(context.Context) string { return "the old state" }})
		existing.Reviewer = adoptionReviewer{}

		guards := map[string]driver.Unit{"state is missing": lost, "new state is empty": moved, "nothing to adopt": existing}
		for change, text := range map[string]string{"a creation": database["db.tf"], "a replacement": replacedImport} {
			f.write(map[string]string{"db.tf": text})
			for want, u := range guards {
				if _, err := d.Reconcile(t.Context(), u); err == nil || !strings.Contains(err.Error(), want) {
					t.Fatalf("an import and %s: want %q, got %v", change, want, err)
				}
			}
		}
		f.write(map[string]string{"db.tf": ""})
		if _, err := d.Destroy(t.Context(), lost); err == nil || !strings.Contains(err.Error(), "state is missing") {
			t.Fatalf("a teardown: want a missing state, got %v", err)
		}

		// All three guards accept imports alone, and then a creation and a replacement beside another import.
		guarded := moved
		guarded.Reviewer = adoptionReviewer{}
		mustReconcile(t, d, guarded)
		f.write(database)
		f.write(map[string]string{"bucket.tf": strings.ReplaceAll(importedZone, "zone", "bucket"), "cache.tf": replacedImport})
		mustReconcile(t, d, guarded)
		if got := f.resources(); got != 4 {
			t.Errorf("resources: want 4, got %d", got)
		}
	})
}
