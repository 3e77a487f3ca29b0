package operation

import (
	"strings"
	"testing"
)

func TestReasonIsOneLine(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, reason, want, err string }{
		{name: "trimmed", reason: "  incident 7\n", want: "incident 7"},
		{name: "folded", reason: "bad\r\nRequested-Units: none\n\nx", want: "bad Requested-Units: none x"},
		{name: "line separators of Unicode", reason: "a\u2028b\u2029c", want: "a b c"},
		{name: "control characters", reason: "a\x1b[31mb\x00", want: "a [31mb"},
		{name: "not ASCII", reason: "café „x“", want: "café „x“"},
		{name: "blank", reason: " \n\t", err: "the reason is blank"},
		{name: "secret", reason: "password hunter2", err: "contains a secret"},
		{name: "not UTF-8", reason: "\xff", err: "not valid UTF-8"},
		{name: "too long", reason: strings.Repeat("é", maxReason+1), err: "has 1001 characters"},
		{name: "as long as it may be", reason: strings.Repeat("é", maxReason), want: strings.Repeat("é", maxReason)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := Reason(tt.reason, strings.NewReplacer("hunter2", "***").Replace)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Fatalf("got the error %v, want one with %q", err, tt.err)
				}
				return
			}
			if err != nil || got != tt.want {
				t.Errorf("got %q and %v, want %q", got, err, tt.want)
			}
		})
	}
}
