package push_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestUrgentUpdateTakesAlongOnlyFullBatches(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		files, gathered int
		taken           bool
	}{
		"a small branch":          {500, 1, true},
		"too few in a large one":  {800, 2, false},
		"enough in the large one": {800, 3, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := storetest.Open(t, gitstate.Options{RemoteURL: gittest.Bare(t)})
			s.Queue = push.NewQueue(s.Store, 24*time.Hour)
			files := map[string]string{}
			for i := range test.files {
				files[fmt.Sprint("units/", i)] = ""
			}
			storetest.Publish(t, s, "b", "first", files)
			push.TookLong(s.Queue, "b")
			s.Queue.SetBatching("b", true)
			var group sync.WaitGroup
			for i := range test.gathered {
				group.Go(func() {
					if _, err := s.Queue.Update(t.Context(), "b", storetest.Put("m", map[string]string{fmt.Sprint("new/", i): ""})); err != nil {
						t.Error(err)
					}
				})
			}
			hosttest.Await(t, "the queued updates", func() bool { return push.Waiting(s.Queue, "b") >= test.gathered })
			r, err := s.Queue.UpdateNow(t.Context(), "b", nil, func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
				return storetest.Put("m", map[string]string{"urgent": ""})(current)
			})
			group.Wait() // what was left behind follows without another call
			if err != nil {
				t.Fatal(err)
			}
			if taken := len(r.After.Files("new")) > 0; taken != test.taken {
				t.Errorf("taken along: want %t, got %t", test.taken, taken)
			}
			if got := len(storetest.Fetch(t, s, "b").Files("new")); got != test.gathered {
				t.Errorf("want %d updates published in the end, got %d", test.gathered, got)
			}
		})
	}
}
