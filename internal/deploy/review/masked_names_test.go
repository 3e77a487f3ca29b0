package review_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// forEarlierReleases runs a test with the Masker of each release that redacted names, and with one that does not.
func forEarlierReleases(t *testing.T, test func(t *testing.T, earlier, current *driver.Masker)) {
	t.Helper()
	current := driver.NewMasker()
	current.AddNames(driver.DeclaredNames, "shop_eu")
	current.AddNames(driver.FieldAndRemovedNames, "orders")
	t.Run("81caffd3", func(t *testing.T) { test(t, driver.NewMasker("shop_eu", "orders"), current) })
	t.Run("cd6c0e60", func(t *testing.T) { test(t, driver.NewMasker("orders"), current) })
}

// replacementOf returns a plan that has a name in its address, in the key of an attribute and in a value.
func replacementOf(name, size string) driver.Proposal {
	after := changeset.Object(map[string]changeset.Value{name: changeset.String("on"), "host": changeset.String(name + ".test"), "size": changeset.String(size)})
	return driver.Proposal{Resources: []changeset.Resource{{Address: "module.shop_eu.table." + name, Action: changeset.Replace, After: after}}}
}

func guardingLosses(mask *driver.Masker, codes ...string) *review.Reviewer {
	return review.New(review.Policy{Mode: review.Warn, ForbidDestroy: true, Approvals: codes}, &environment.Scope{}, environment.Rules{}, nil, mask)
}

func TestRecordAndCodeWithAMaskedNameAllowOnlyTheirPlan(t *testing.T) {
	t.Parallel()
	forEarlierReleases(t, checkRecordAndCode)
}

func checkRecordAndCode(t *testing.T, earlier, current *driver.Masker) {
	s, planned := newUnit(false), replacementOf("orders", "1")
	s.Rollback = true // needs no review
	recorded := []changeset.Change{planned.Resources[0].Change(earlier.String)}
	var needed *review.ApprovalError
	if _, err := guardingLosses(earlier).Admit(t.Context(), s, planned); !errors.As(err, &needed) {
		t.Fatalf("want a code, got %v", err)
	}
	for name, c := range map[string]struct {
		plan    driver.Proposal
		allowed bool
	}{
		"the same plan": {planned, true},
		"another name":  {replacementOf("invoices", "1"), false},
		"another value": {replacementOf("orders", "2"), false},
	} {
		if got := changeset.Compare(c.plan.Resources, recorded, current.String, current.Earlier()[0].String, current.Earlier()[1].String); (len(got) == 0) != c.allowed {
			t.Errorf("%s: want the record to allow it: %t, got %v", name, c.allowed, got)
		}
		if _, err := guardingLosses(current, needed.Code).Admit(t.Context(), s, c.plan); (err == nil) != c.allowed {
			t.Errorf("%s: want the code to allow it: %t, got %v", name, c.allowed, err)
		}
	}
}

func TestPromotionKeepsAGivenCodeWithAMaskedName(t *testing.T) {
	t.Parallel()
	forEarlierReleases(t, checkGivenCode)
}

func checkGivenCode(t *testing.T, earlier, current *driver.Masker) {
	plan := func(mask *driver.Masker, given ...string) (string, changeset.Unit) {
		r, s, p := guardingLosses(mask), newUnit(false), replacementOf("orders", "1")
		s.Content = func(context.Context) (string, error) { return "files", nil }
		r.Add(s, p)
		if err := r.Foresee(t.Context(), s, p, review.Promotion{Approvals: given}); err != nil {
			t.Fatal(err)
		}
		codes, err := r.PlannedCodes()
		if err != nil || len(codes) != 1 {
			t.Fatalf("want one code, got %v and %v", codes, err)
		}
		return codes[0].Code, r.Record().Units["app"]
	}
	printed, recorded := plan(earlier)
	if code, record := plan(current, printed); code != printed || !cmp.Equal(recorded, record) {
		t.Errorf("want %s and %v, got %s and %v", printed, recorded, code, record)
	}
	if code, record := plan(current, "app:other"); code == printed || record.Changes[0].Address != "module.shop_eu.table.orders" {
		t.Errorf("want a new code and the name, got %s and %v", code, record)
	}
}
