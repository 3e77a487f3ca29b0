package markdown

import "testing"

func TestCommandEndsWithItsClause(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		"run gitopsctr create workflow --force, or list it":       "run `gitopsctr create workflow --force`, or list it",
		"run gitopsctr init --environments dev,prod; or list it":  "run `gitopsctr init --environments dev,prod`; or list it",
		"run gitopsctr hold -e dev --reason 'a, b. c', then wait": "run `gitopsctr hold -e dev --reason 'a, b. c'`, then wait",
		"run gitopsctr apply --file . --yes (or wait)":            "run `gitopsctr apply --file . --yes` (or wait)",
	} {
		if got := prose.Text(message); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
