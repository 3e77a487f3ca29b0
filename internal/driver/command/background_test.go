package command

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestKilledBackgroundWorkIsReported(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	d, u := fixture(t, "{}", "apply", "sleep 300 &")
	result, err := d.Reconcile(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	const want = "The apply command left background processes"
	if len(result.Warnings) != 1 || !strings.HasPrefix(result.Warnings[0], want) || result.Text != "" {
		t.Errorf("want only the warning %q, got %q and the text %q", want, result.Warnings, result.Text)
	}
}
