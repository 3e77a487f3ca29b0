package rollback

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

func TestProducerObstacle(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, now, then string
		deployed        bool
		// want is the start of the obstacle, which may continue with the target's commit.
		want string
	}{
		{name: "a deployed document can be restored", now: "image=new", then: "image=old", deployed: true},
		{name: "the target lacks it", now: "image", then: "other", deployed: true, want: "it did not exist at"},
		{name: "it is marked for deletion", now: "image!", then: "image", deployed: true, want: "it is being deleted"},
		{name: "its kind has changed", now: "image=tf:x", then: "image=x", deployed: true, want: "it had another kind at"},
		{name: "its earlier document never ran", now: "image=new", then: "image=old", want: "it was never deployed as"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			wasDeployed := func(string) (bool, error) { return test.deployed, nil }
			got, err := producerObstacle(observedtest.State(t, test.now), observedtest.State(t, test.then), "image", wasDeployed)
			if err != nil {
				t.Fatal(err)
			}
			if (test.want == "") != (got == "") || !strings.HasPrefix(got, test.want) {
				t.Errorf("want %q, got %q", test.want, got)
			}
		})
	}
}
