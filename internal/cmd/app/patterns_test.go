package app

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// This package links the whole program.
func TestAllRegularExpressionsCompile(t *testing.T) {
	t.Parallel()
	if count, err := lazyregexp.Check(); err != nil || count == 0 {
		t.Errorf("checked %d patterns: %v", count, err)
	}
}
