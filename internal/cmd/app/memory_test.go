package app

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestFasterGC(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	for name, test := range map[string]struct {
		env     string
		memory  uint64
		workers int
		added   []string
	}{
		"ample memory":         {"A=1", 7 * gib, 2, []string{"GOGC=400", "GOMEMLIMIT=3584MiB"}},
		"an empty variable":    {"GOGC=", 2 * gib, 2, []string{"GOGC=400", "GOMEMLIMIT=1024MiB"}},
		"many workers":         {"A=1", 7 * gib, 8, nil},
		"a small container":    {"A=1", gib / 2, 0, nil},
		"unknown memory":       {"A=1", 0, 1, nil},
		"the user's GOGC":      {"GOGC=50", 7 * gib, 2, nil},
		"the user's own limit": {"GOMEMLIMIT=1GiB", 7 * gib, 2, nil},
	} {
		want := append([]string{test.env}, test.added...)
		if diff := cmp.Diff(want, withFasterGC([]string{test.env}, test.memory, test.workers)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// It is not parallel, because it changes a setting of the process.
func TestCollectionIsDelayedOnlyOnce(t *testing.T) {
	gogc := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	const usual = 100
	defer debug.SetGCPercent(debug.SetGCPercent(usual))
	runtime.GC() // so that no other collection is due
	delayCollection()
	if got := gogc(); got != startingGOGC {
		t.Errorf("want GOGC %d before the collection, got %d", startingGOGC, got)
	}
	runtime.GC()
	hosttest.Await(t, "the usual GOGC", func() bool { return gogc() == usual })
}
