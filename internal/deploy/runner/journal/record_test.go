package journal

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestBlockedPlanIsBoundedAndRedacted(t *testing.T) {
	t.Parallel()
	const secret = "correct-horse-battery"
	j := &Journal{Masker: driver.NewMasker(secret)}
	for name, c := range map[string]struct {
		destroyed, created int
		incomparable       bool
		omitted            int64
		unlistedLosses     bool
	}{
		"a full list":              {destroyed: 100},
		"omitted creations":        {destroyed: 100, created: 3, omitted: 3},
		"an omitted loss":          {destroyed: 101, omitted: 1, unlistedLosses: true},
		"an incomparable plan":     {created: 1, incomparable: true, unlistedLosses: true},
		"no changes, but the code": {},
	} {
		needed := &planreview.ApprovalError{Code: "db:0123456789abcdef", UnlistedLosses: c.incomparable}
		for i := range c.destroyed + c.created {
			change := driver.ResourceChange{Action: string(changeset.Create), Address: fmt.Sprintf("user[%q].%d", secret, i)}
			if i < c.destroyed {
				change.Action = string(changeset.Destroy)
			}
			needed.Changes = append(needed.Changes, change)
		}
		got := j.blockedPlan(needed)
		if got.Omitted != c.omitted || got.UnlistedLosses != c.unlistedLosses || len(got.Changes)+int(got.Omitted) != len(needed.Changes) {
			t.Errorf("%s: want %+v, got %d changes, %d omitted, unlisted losses: %t", name, c, len(got.Changes), got.Omitted, got.UnlistedLosses)
		}
		if strings.Contains(fmt.Sprint(got), secret) {
			t.Errorf("%s: the record has the secret", name)
		}
	}
}

func TestOnlyASecretKeyKeepsAMoveOutOfGit(t *testing.T) {
	t.Parallel()
	j := &Journal{Masker: driver.NewMasker("orders", `pass"]word`, "12345678")}
	for address, want := range map[string]bool{
		`module.orders["eu"].table.orders[0]`: false,
		`table.a["my-orders"]`:                true,
		`module.a["orders"].table.a["eu"]`:    true,
		`table.a["pass\"]word"]`:              true,
		`table.a[12345678]`:                   true,
	} {
		if got := j.hasSecretKey(address); got != want {
			t.Errorf("%s: want %t, got %t", address, want, got)
		}
	}
}
