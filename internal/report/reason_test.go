package report

import "testing"

func TestPlainReason(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, reason, want string }{
		{"a stored reason", "receipt is stale: net", "waits for net"},
		{"a failed producer", "receipt does not exist: shop/db (/spec/inputs/A, fromReceipt shop/db /outputs/a) at a.yaml:3",
			"waits for shop/db, which failed"},
		{"two values of one producer", "receipt is stale: net (/spec/a, fromReceipt net); receipt is stale: net (/spec/b, fromReceipt net)",
			"waits for net"},
		{"a wrong reference keeps its location", "receipt does not exist: typo (/spec/a, fromReceipt typo) at a.yaml:12: unknown; correct it",
			"waits for typo (/spec/a, fromReceipt typo) at a.yaml:12: unknown; correct it"},
		{"a blocked producer", "the plan of its producer net is blocked", "waits for net, which is blocked"},
		{"causes of a run", "upstream observations changed: net, unit specification changed", "new results from net, its settings changed"},
		{"states in an error", "not clean: db (ready: no observation receipt), app (wait: receipt is stale: db)",
			"not clean: db (ready: never deployed), app (waits for db)"},
		{"any other reason", "marked for deletion; after app", "marked for deletion; after app"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if got := PlainReason(tt.reason, map[string]string{"shop/db": "failed"}); got != tt.want {
				t.Errorf("want %q, got %q", tt.want, got)
			}
		})
	}
}
