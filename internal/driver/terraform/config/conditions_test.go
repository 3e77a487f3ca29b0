package config

import "testing"

func TestErrorMessageAt(t *testing.T) {
	t.Parallel()
	const file = `check "a" {
  assert {
    condition     = true
    error_message = "It is \"down\"."
  }
  assert {
    condition     = true
    error_message = format("%s is down", local.url)
  }
}`
	for line, want := range map[int]string{3: `It is "down".`, 7: `format("%s is down", local.url)`, 1: "", 11: ""} {
		if got := ErrorMessageAt([]byte(file), line); got != want {
			t.Errorf("line %d: want %q, got %q", line, want, got)
		}
	}
	for _, other := range []string{"", `{"check": {"a": {"assert": {"error_message": "x"}}}}`} {
		if got := ErrorMessageAt([]byte(other), 1); got != "" {
			t.Errorf("%q: want no message, got %q", other, got)
		}
	}
}
