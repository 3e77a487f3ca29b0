package promotionrecord_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

func TestDecodeRefusesOtherRecords(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, text string
		valid      bool
	}{
		{"a Unit without a promotion", `{"schema": 1, "kind": "PromotedUnits", "promotions": [{"units": {"app": {"revision": "abc"}}}]}`, true},
		{"another kind", `{"schema": 1, "kind": "Holds"}`, false},
		{"another schema", `{"schema": 2, "kind": "PromotedUnits"}`, false},
		{"an invalid Promotion", `{"schema": 1, "kind": "PromotedUnits", "promotions": [{"promotion": {"kind": "Stack"}}]}`, false},
		{"an incomplete file", `{"schema": 1,`, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			record, err := promotionrecord.Decode([]byte(tt.text))
			if (err == nil) != tt.valid {
				t.Fatalf("want valid: %t, got the error %v", tt.valid, err)
			}
			if got := record.Unit("app").Revision; tt.valid && got != "abc" {
				t.Errorf("want the revision abc, got %q", got)
			}
		})
	}
}

func TestRestoreChangesOnlyTheNamedUnits(t *testing.T) {
	t.Parallel()
	type units = map[string]promotionrecord.Unit
	record := &promotionrecord.Record{Units: units{"app": {Revision: "two"}, "cron": {Revision: "two"}, "db": {Revision: "two"}}}
	record.Restore(&promotionrecord.Record{Units: units{"app": {Revision: "one"}, "db": {Revision: "one"}}}, []string{"app", "cron"})
	if diff := cmp.Diff(units{"app": {Revision: "one"}, "db": {Revision: "two"}}, record.Units); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
