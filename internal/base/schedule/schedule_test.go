package schedule

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestStartable(t *testing.T) {
	t.Parallel()
	chain := map[string][]string{"net": nil, "app": {"net"}, "web": {"app"}, "other": {"missing"}}
	for _, tt := range []struct {
		name   string
		states map[string]State
		want   []string
	}{
		{"nothing is to do", nil, nil},
		{"everything is ready: what depends on nothing that is", map[string]State{"net": Ready, "app": Ready, "web": Ready, "other": Ready}, []string{"net", "other"}},
		{"a producer is under way", map[string]State{"net": Busy, "app": Ready}, nil},
		{"a producer of a settled producer is under way", map[string]State{"net": Busy, "web": Ready}, nil},
		{"the producers are settled", map[string]State{"web": Ready}, []string{"web"}},
		{"a missing producer holds nothing back", map[string]State{"other": Ready}, []string{"other"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := New(chain)
			for name, state := range tt.states {
				s.Set(name, state)
			}
			if diff := cmp.Diff(tt.want, slices.Collect(s.Startable())); diff != "" {
				t.Errorf("startable (-want +got):\n%s", diff)
			}
		})
	}
}

func TestBehind(t *testing.T) {
	t.Parallel()
	s := New(map[string][]string{"a": nil, "b": {"a"}, "c": {"b", "x"}, "x": nil, "y": {"x"}})
	got := s.Behind(func(name string) bool { return name == "b" || name == "x" })
	want := map[string]string{"b": "b", "c": "b", "x": "x", "y": "x"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("behind (-want +got):\n%s", diff)
	}
}

// Whatever is set in whatever order, what may start is what looking at all nodes says: a ready node without an unsettled one
// before it, cycles cut where the order cuts them.
func TestSetIsAsLookingAtAll(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 6))
	for range 50 {
		producers := map[string][]string{}
		names := make([]string, 100)
		for i := range names {
			names[i] = fmt.Sprintf("n%02d", i)
			producers[names[i]] = nil
			for range random.IntN(3) {
				producers[names[i]] = append(producers[names[i]], fmt.Sprintf("n%02d", random.IntN(105)))
			}
		}
		s, states := New(producers), map[string]State{}
		for range 200 {
			name := names[random.IntN(len(names))]
			states[name] = State(random.IntN(3))
			s.Set(name, states[name])
			var want []string
			blocks := map[string]bool{}
			for i, name := range s.Order() {
				held := false
				for _, p := range producers[name] {
					held = held || slices.Contains(s.Order()[:i], p) && blocks[p]
				}
				if states[name] == Ready && !held {
					want = append(want, name)
				}
				blocks[name] = held || states[name] != Settled
			}
			if diff := cmp.Diff(want, slices.Collect(s.Startable()), cmpopts.EquateEmpty()); diff != "" {
				t.Fatalf("startable (-want +got):\n%s", diff)
			}
		}
	}
}
