package helm

import (
	"context"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestBuiltImageMustReachAnObject(t *testing.T) {
	t.Parallel()
	image := "app@sha256:" + strings.Repeat("ab", 32)
	built := func(values string) string {
		return "resolvedInputs: {artifacts: {image/containers: digest}}, values: {" + strings.ReplaceAll(values, "IMAGE", "'"+image+"'") + "}"
	}
	web, fixed := workload("web", "{{ .Values.image }}"), workload("web", "app:1")
	backup := fixed + "{{ if .Values.backup.enabled }}\n" + workload("backup", "{{ .Values.backup.image }}") + "{{ end }}"
	misplaced, off := built("image: app, web: {image: IMAGE}"), built("backup: {enabled: false, image: IMAGE}")
	tolerated := deployed(web, "values: {image: app, web: {image: '"+image+"'}}")
	runsElsewhere := func(spec *document.Node) []func(*driver.Unit) {
		return with(func(u *driver.Unit) {
			drivertest.Wire(u, drivertest.Stubs{HasPrecedent: func(_ context.Context, matches func(string, *document.Node) bool) (bool, error) {
				return matches("other", spec), nil
			}})
		})
	}
	otherChart := specOf(t, misplaced).With("source", decode(t, "{path: elsewhere}"))
	var (
		fails = []string{"error: spec/values/", "no rendered object has the image at /", "!wrote:"}
		warns = []string{"WARN    no rendered object has the image at /"}
	)
	t.Run("plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"a new Unit":          {chart: web, fields: misplaced, want: append([]string{"fails anyway"}, fails...)},
			"without the cluster": {given: given(deployed(web, built("image: IMAGE")), unreachable), chart: fixed, fields: built("image: IMAGE"), want: fails},
			"not built yet":       {chart: fixed, fields: built("image: " + expression.Placeholder), want: warns},
		})
	})
	t.Run("deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"it is used":                 {chart: web, fields: built("image: IMAGE"), want: []string{"!WARN"}},
			"a new Unit":                 {chart: web, fields: misplaced, want: fails},
			"a new value":                {given: given(deployed(web, "values: {image: app}")), chart: web, fields: misplaced, want: fails},
			"an old value":               {given: given(tolerated), chart: web + aOne, fields: misplaced, want: warns},
			"its container has another":  {given: given(deployed(web, built("image: IMAGE"))), chart: fixed, fields: built("image: IMAGE"), want: fails},
			"old in another environment": {chart: web, fields: misplaced, unit: runsElsewhere(specOf(t, misplaced)), want: warns},
			"old for another chart":      {chart: web, fields: misplaced, unit: runsElsewhere(otherChart), want: fails},
			"new in all environments":    {chart: web, fields: misplaced, unit: runsElsewhere(specOf(t, built("image: IMAGE"))), want: fails},
			"a part is turned off":       {given: given(deployed(backup, built("backup: {enabled: true, image: IMAGE}"))), chart: backup, fields: off, want: warns},
			"a part has never been on":   {chart: backup, fields: off, want: warns},
			"no containers":              {chart: aOne, fields: misplaced, want: warns},
			"no Artifact":                {chart: fixed, fields: "values: {image: '" + image + "'}", want: warns},
			"a reapply":                  {chart: web, fields: misplaced, unit: with(asReapply), want: warns},
			"a rollback":                 {chart: web, fields: misplaced, unit: with(rolledBack), want: warns},
		})
	})
}
