package review_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func hostChange(action changeset.Action, host changeset.Value) changeset.Resource {
	return changeset.Resource{Address: "web", Action: action, After: changeset.Object(map[string]changeset.Value{"host": host})}
}

// adoptionWith returns a plan that imports an object, and has the differences.
func adoptionWith(differences ...changeset.Resource) driver.Proposal {
	return driver.Proposal{Resources: append([]changeset.Resource{{Address: "db", Action: changeset.Import}}, differences...),
		Adoption: &driver.Adoption{Differences: differences, Settings: "values"}}
}

func reviewerWith(approvals ...string) *review.Reviewer {
	return review.New(review.Policy{Approvals: approvals}, &environment.Scope{}, environment.Rules{}, nil, strings.NewReplacer("canary", "***").Replace)
}

func TestAdoptionsThatNoReviewAllows(t *testing.T) {
	t.Parallel()
	unit := review.Subject{Unit: &observed.Unit{Name: "app", Unit: &resource.Unit{Metadata: resource.Metadata{}.WithExisting(true)}}}
	empty := adoptionWith(hostChange(changeset.Create, changeset.String("a")))
	empty.EmptyState = true
	for name, p := range map[string]driver.Proposal{
		"no objects":        empty,
		"a deletion":        adoptionWith(changeset.Resource{Address: "web", Action: changeset.Destroy}),
		"a replacement":     adoptionWith(hostChange(changeset.Replace, changeset.String("a"))),
		"a sensitive value": adoptionWith(hostChange(changeset.Update, changeset.String("a").Sensitive())),
		"a redacted value":  adoptionWith(hostChange(changeset.Update, changeset.String("https://canary@db"))),
		"an unknown value":  adoptionWith(hostChange(changeset.Update, changeset.Unknown())),
	} {
		t.Run(name, func(t *testing.T) {
			warning := review.WarningForMerge(reviewerWith().AdoptionWarning(p))
			if !strings.Contains(warning, "unless it is approved") || review.IsEmptyStateWarning(warning) != p.EmptyState {
				t.Errorf("got the warning %q", warning)
			}
			_, err := reviewerWith().Admit(t.Context(), unit, p)
			needed, blocked := errors.AsType[*review.ApprovalError](err)
			if !blocked {
				t.Fatalf("want a block, got %v", err)
			}
			if _, err := reviewerWith(needed.Code).Admit(t.Context(), unit, p); err != nil {
				t.Errorf("with the approval: %v", err)
			}
		})
	}
	if _, err := reviewerWith().Admit(t.Context(), unit, adoptionWith()); err != nil {
		t.Errorf("without differences: %v", err)
	}
}

func TestMergeAppliesAShownDifference(t *testing.T) {
	t.Parallel()
	got := review.WarningForMerge(reviewerWith().AdoptionWarning(adoptionWith(hostChange(changeset.Update, changeset.String("a")))))
	if want := "Merging applies them.\nupdate web: host\n"; !strings.Contains(got, want) {
		t.Errorf("want %q in %q", want, got)
	}
}
