package rollback

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

func TestAccept(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, now, then string
		restored        unitSet
		missing         map[string]omission
		refused         bool
	}{
		{name: "Units of the target are restored", now: "app db", then: "app db", restored: unitSet{"app", "db"}},
		{name: "a newer Unit is left out", now: "app db", then: "db", restored: unitSet{"db"}, missing: map[string]omission{"app": newer}},
		{name: "a deleted Unit returns", now: "app", then: "app db", restored: unitSet{"app", "db"}},
		{name: "a Unit of another kind is refused", now: "app db=tf:x", then: "app db=x", refused: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := &states{current: observedtest.State(t, test.now), translation: translation{historic: observedtest.State(t, test.then)}}
			restored, missing, err := selector{states: s}.accept(selection.Result{Units: []string{"app", "db"}})
			if test.refused != (err != nil) {
				t.Fatalf("want refused=%t, got the error %v", test.refused, err)
			}
			if diff := cmp.Diff(test.restored, restored) + cmp.Diff(test.missing, missing, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("restored and missing Units (-want +got):\n%s", diff)
			}
		})
	}
}
