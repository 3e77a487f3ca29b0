package ownership_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A document with a million mistakes is not searched a million times.
func TestErrorsAtIsLimited(t *testing.T) {
	t.Parallel()
	u := &resource.AuthoredUnit{File: "a.yaml", Spec: document.NewMap(document.NewField("x", document.NewString("y")))}
	analysis := driver.Analysis{Errors: make([]*driver.Error, 1_000_000)}
	for i := range analysis.Errors {
		analysis.Errors[i] = &driver.Error{Pointer: "/x", Detail: "is wrong"}
	}
	lines := strings.Split(ownership.ErrorsAt(u, analysis).Error(), "\n")
	if last := lines[len(lines)-1]; len(lines) != 101 || last != "a.yaml:1: has 999900 more errors like these; correct these first" {
		t.Errorf("%d lines, the last is %q", len(lines), last)
	}
}
