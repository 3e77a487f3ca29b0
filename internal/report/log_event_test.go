package report

import (
	"errors"
	"strings"
	"testing"
)

func TestLogEventsAreRedacted(t *testing.T) {
	t.Parallel()
	got := Masked(SourceStale{Cause: errors.New("token hunter2 is 100% wrong")}, strings.NewReplacer("hunter2", "***").Replace)
	if want := (Note{Word: "STALE", Text: "token *** is 100% wrong"}); got != want {
		t.Errorf("want %v, got %v", want, got)
	}
}
