package s3frontend_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestPlanNamesTheHeadersThatChange(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(map[string]string{"index.html": "page", "logo.svg": "logo", "a.txt": "text"})
	f.published(uri)
	rules, err := document.Decode("headers.yaml", []byte(`{headers: [{path: "*.svg", cacheControl: max-age=60}]}`))
	if err != nil {
		t.Fatal(err)
	}
	u := f.unit(uri)
	u.Spec = u.Spec.With("headers", rules.Get("headers"))
	plan, err := s3frontend.New(f.options).Plan(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`), Cache-Control: "" -> "max-age=60"` + "\n", "), only to record the new header rules\n"} {
		if strings.Count(plan.Text, want) != 1 || strings.Contains(plan.Text, "a.txt") {
			t.Errorf("want %q once, and no other file, in:\n%s", want, plan.Text)
		}
	}
}
