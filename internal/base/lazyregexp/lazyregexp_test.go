package lazyregexp

import (
	"strings"
	"testing"
)

func TestCheckFindsAnInvalidPatternBeforeItsUse(t *testing.T) {
	valid := New(`^v(\d+)$`)
	if got := valid.ReplaceAllString("v12", "$1"); got != "12" {
		t.Errorf("want 12, got %q", got)
	}
	New(`(unclosed`)
	if _, err := Check(); err == nil || !strings.Contains(err.Error(), "(unclosed") {
		t.Errorf("want an error that names the pattern, got %v", err)
	}
}
