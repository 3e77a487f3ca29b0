package gitstate

import "testing"

func TestTitle(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		"Add coupons\n\nThey expire.\n":                                             "Add coupons",
		"Merge pull request #7 from shop/coupons\n\nAdd $1 coupons\n\nThey expire.": "Add $1 coupons (#7)",
		"Merge pull request #7 from shop/coupons\r\n\r\nAdd coupons\r\n":            "Add coupons (#7)",
		"Merge pull request #7 from shop/coupons\n":                                 "Merge pull request #7 from shop/coupons",
		"Merge pull request 'Don't round' (#8) from totals into main\n\nReviewed.":  "Don't round (#8)",
		"Merge branch 'hotfix'\n\nConflicts: none\n":                                "Merge branch 'hotfix'",
	} {
		if got := (&Snapshot{message: message}).Title(); got != want {
			t.Errorf("%q: want %q, got %q", message, want, got)
		}
	}
}
