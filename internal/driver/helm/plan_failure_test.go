package helm

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

const (
	nilPointer  = "{{ .Values.cache.size }}"
	readsSecret = `{{ (lookup "v1" "Secret" "shop" "login").data.password }}`
)

var (
	wantFailure = []string{"error:", "fails anyway"}
	wantExcuse  = []string{"WARN    the chart could not be rendered"}
)

// guessing makes the value x the last value of a producer, in a recorded plan.
func guessing(u *driver.Unit) { u.Guessed, u.Unknown = []string{"/values/x"}, []string{"/values/x"} }

func TestPlanOfAChartThatFails(t *testing.T) {
	type gap int // something that a plan lacks
	const (
		nothing gap = iota
		finalCluster
		realValue
	)
	first := deployed(aOne, "")
	situations := map[string]struct {
		scenario
		lacks gap
	}{
		"all is known":       {scenario{unit: with(owning(driver.Ownership{}))}, nothing},
		"no cluster":         {scenario{given: given(unreachable)}, finalCluster},
		"an offline upgrade": {scenario{given: given(first, unreachable)}, finalCluster},
		"a pending producer": {scenario{unit: with(owning(driver.Ownership{Pending: []string{"types"}}))}, finalCluster},
		"a last value":       {scenario{fields: "values: {x: v1}", unit: with(guessing)}, finalCluster},
		"a placeholder":      {scenario{fields: "values: {x: " + expression.Placeholder + "}"}, realValue},
		"a first dryFallback": {scenario{fields: "values: {x: pending}",
			unit: with(guessing, func(u *driver.Unit) { u.MadeUp = u.Guessed })}, realValue},
	}
	byValue, byCluster := []gap{realValue}, []gap{realValue, finalCluster}
	faults := map[string]struct {
		chart     string
		files     files
		excusedBy []gap
	}{
		"a syntax error":                  {chart: readsSecret + "{{ end }}"},
		"a nil pointer":                   {chart: nilPointer, excusedBy: byValue},
		"a nil pointer, beside lookup":    {chart: nilPointer + readsSecret, excusedBy: byValue},
		"a nil pointer at $, in a helper": {chart: `{{ define "a" }}{{ $.Values.cache.size }}{{ end }}{{ include "a" . }}` + readsSecret, excusedBy: byValue},
		"a required value":                {chart: `{{ required "set size" .Values.size }}`, excusedBy: byValue},
		"lookup in a comment":             {chart: "# {{ .Release.Name }} needs a DNS lookup first\n{{ fail `no` }}", excusedBy: byValue},
		"lookup":                          {chart: readsSecret, excusedBy: byCluster},
		"a missing API":                   {chart: `{{ if not (.Capabilities.APIVersions.Has "example.test/v1") }}{{ fail "no type" }}{{ end }}`, excusedBy: byCluster},
		"kubeVersion":                     {files: files{"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0, kubeVersion: <1.20.0}"}, excusedBy: byCluster},
		"lookup in a dependency": {excusedBy: byCluster, files: files{
			"charts/base/Chart.yaml": "{apiVersion: v2, name: base, version: 1.0.0}", "charts/base/templates/a.yaml": readsSecret}},
		"lookup in a file":        {chart: `{{ tpl (.Files.Get "a.conf") . }}`, files: files{"a.conf": readsSecret}, excusedBy: byCluster},
		"a schema, beside lookup": {chart: readsSecret, files: files{"values.schema.json": `{"required": ["size"]}`}, excusedBy: byValue},
	}
	scenarios := map[string]scenario{}
	for situation, s := range situations {
		for fault, f := range faults {
			s.chart, s.files, s.want = f.chart, f.files, wantFailure
			if slices.Contains(f.excusedBy, s.lacks) {
				s.want = wantExcuse
			}
			scenarios[fault+", "+situation] = s.scenario
		}
	}
	runScenarios(t, planning, scenarios)
}

func TestPlanFailsOnlyForItsOwnChart(t *testing.T) {
	const (
		last        = "values: {x: v1}"
		placeholder = "values: {x: " + expression.Placeholder + "}"
	)
	first := deployed(aOne, "")
	usesX := configMap("a", "{{ .Values.x }}")
	wantsDigest := files{"values.schema.json": `{"properties": {"x": {"pattern": "^sha256:"}}}`}
	lostSource := func(u *driver.Unit) {
		drivertest.Wire(u, drivertest.Stubs{WithDeployed: func(context.Context, func(driver.Unit) error) error { return errors.New("the commit is gone") }})
	}
	runScenarios(t, planning, map[string]scenario{
		"a producer that has never run": {chart: usesX, files: wantsDigest, fields: placeholder, want: []string{"a: create", "!WARN"}},
		"a last value that is refused":  {chart: usesX, files: wantsDigest, fields: last, unit: with(guessing), want: []string{"error:", "dryFallback"}},
		"an excused installation":       {chart: nilPointer, fields: placeholder, want: []string{"review: create Release", "!inexact"}},
		"an excused upgrade":            {given: given(first), chart: nilPointer, fields: placeholder, want: []string{"inexact: the chart cannot be rendered yet"}},
		"an unknown kind":               {chart: database, fields: last, unit: with(guessing), want: wantFailure},
		"an unknown kind, offline":      {given: given(unreachable), chart: database, want: []string{"review: create Release"}},
		"the last deployment":           {given: given(first, unreachable), chart: aTwo, unit: with(lostSource), want: wantExcuse},
		"a check of installations":      {given: given(first, unreachable), chart: `{{ if .Release.IsInstall }}{{ fail "no password" }}{{ end }}`, want: wantExcuse},
		"invalid YAML":                  {chart: "a: [", fields: last, unit: with(guessing), want: wantFailure},
		"invalid YAML, with a gap":      {chart: "a: [", fields: placeholder, want: []string{"error:", "!fails anyway"}},
		"an invalid Chart.yaml":         {files: files{"Chart.yaml": "{apiVersion: v2}"}, fields: placeholder, want: wantFailure},
		"a missing values file":         {fields: placeholder + ", valuesFiles: [gone.yaml]", want: wantFailure},
		"a malformed object": {given: given(first, failing("try apply", kubetest.ErrInvalid)), chart: usesX, fields: last, unit: with(guessing),
			want: wantFailure},
		"an object that the new value may rename": {given: given(first, failing("try apply", kubetest.ErrImmutable)), chart: usesX, fields: last,
			unit: with(guessing), want: []string{"WARN    the dry run"}},
	})
}
