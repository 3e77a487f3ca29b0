package parallel_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
)

func TestEachIsCalledOnce(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 1, 1000} {
		calls := make([]int, n)
		parallel.Each(n, func(i int) { calls[i]++ })
		for i, c := range calls {
			if c != 1 {
				t.Errorf("%d of %d: want 1 call, got %d", i, n, c)
			}
		}
	}
}
