package trailers

import (
	"strings"
	"testing"
)

func TestTrailers(t *testing.T) {
	t.Parallel()
	a, b := strings.Repeat("a", 40), strings.Repeat("b", 40)
	for _, tt := range []struct{ name, message, source, newest string }{
		{"a candidate has none", "Apply\n", "", ""},
		{"both", "Apply\n\nNewest-Source-Revision: " + b + "\nSource-Revision: " + a + "\n", a, b},
		{"the first counts", "Apply\n\nSource-Revision: " + a + "\nSource-Revision: " + b, a, ""},
		{"an abbreviated ID", "Apply\n\nSource-Revision: " + a[:12], "", ""},
		{"quoted in a reason", "Rollback\n\nReason: Source-Revision: " + a, "", ""},
		{"a subject", "Source-Revision: " + a, "", ""},
	} {
		if source, newest := Source(tt.message), Newest(tt.message); source != tt.source || newest != tt.newest {
			t.Errorf("%s: want %q and %q, got %q and %q", tt.name, tt.source, tt.newest, source, newest)
		}
	}
}
