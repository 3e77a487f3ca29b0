package forecast

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func TestReasonNamesAnEditOnce(t *testing.T) {
	t.Parallel()
	edited := reason.Edited.Naming("lib/x", "size")
	for want, reasons := range map[string]reason.List{
		"":                            reason.ExternalInputChanged.With("lib/x").And(reason.Edited.Naming("size")),
		"lib/y changed":               reason.ExternalInputChanged.With("lib/y"),
		"local module ../lib changed": reason.ExternalInputChanged.With("local module ../lib"),
	} {
		if got := withoutEdits(reasons, edited).String(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
