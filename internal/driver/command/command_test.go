package command

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestTypesMatchTheSchemas(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[spec, result](t, "Command")
}

func decode(t *testing.T, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// fixture returns a driver and a Unit without a source, whose command name is script.
func fixture(t *testing.T, spec, name, script string) (*Driver, driver.Unit) {
	t.Helper()
	commands := document.NewMap(document.NewField(name, document.NewString(script)))
	u := drivertest.Unit(driver.Unit{Environment: "dev", QualifiedName: "shop/migrate", Spec: decode(t, spec).With("commands", commands),
		TempDir: t.TempDir(), Log: io.Discard})
	return New(Options{Env: []string{"PATH=" + os.Getenv("PATH")}}), u
}

func TestInputsArriveAsText(t *testing.T) {
	t.Parallel()
	d, u := fixture(t, `inputs: {TEXT: "a $(b) 'c' \"d\"\n*", EMPTY: "", NUMBER: 12345678901234567890, FLAG: true, NONE: null, MAP: {a: [1, null]}}`,
		"apply", `printf '[%s]' "$TEXT" "$EMPTY" "$NUMBER" "$FLAG" "$NONE" "$MAP" "$GITOPSCTR_ENVIRONMENT" "$GITOPSCTR_UNIT" "$(cat "$GITOPSCTR_PREVIOUS_OUTPUTS")"`)
	u.Previous.Result = decode(t, "outputs: {id: 7}")
	got, err := d.Reconcile(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	want := "[a $(b) 'c' \"d\"\n*][][12345678901234567890][true][][{\"a\":[1,null]}][dev][shop/migrate][{\"id\":7}]\n"
	if diff := cmp.Diff(want, got.Text); diff != "" {
		t.Errorf("variables (-want +got):\n%s", diff)
	}
}

func TestApplyRecordsOnlyValidOutputs(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, script, want, err string }{
		{name: "observed", script: `echo '{"id": {"a": [1]}, "other": 1}' >"$GITOPSCTR_OUTPUTS"`, want: `{"id":{"a":[1]}}`},
		{name: "empty string", script: `echo '{"id": ""}' >"$GITOPSCTR_OUTPUTS"`, want: `{"id":""}`},
		{name: "large but allowed", script: `printf '{"id": 1, "x": "%01000000d"}' 0 >"$GITOPSCTR_OUTPUTS"`, want: `{"id":1}`},
		{name: "no file", script: "true", err: `the output "id" is missing or null`},
		{name: "null", script: `echo '{"id": null}' >"$GITOPSCTR_OUTPUTS"`, err: `the output "id" is missing or null`},
		{name: "not JSON", script: `echo id=hunter2 >"$GITOPSCTR_OUTPUTS"`, err: "is not one JSON object"},
		{name: "a list", script: `echo '["hunter2"]' >"$GITOPSCTR_OUTPUTS"`, err: "is not one JSON object"},
		{name: "appended twice", script: `printf '{"id": 1}\n{"id": 2}' >"$GITOPSCTR_OUTPUTS"`, err: "is not one JSON object"},
		{name: "oversized", script: `printf '{"id": "%02000000d"}' 0 >"$GITOPSCTR_OUTPUTS"`, err: "the limit is 1 MiB"},
		{name: "a pipe", script: `mkfifo "$GITOPSCTR_OUTPUTS"`, err: "is not a regular file"},
		{name: "failure after writing", script: `echo '{"id": 1}' >"$GITOPSCTR_OUTPUTS"; false; true`, err: "apply command: exit status 1"},
		{name: "exit code of changes", script: "exit 2", err: "apply command: exit status 2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			d, u := fixture(t, "observeOutputs: [id]", "apply", tt.script)
			got, err := d.Reconcile(t.Context(), u)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) || strings.Contains(err.Error(), "hunter2") {
					t.Fatalf("want an error with %q and without the content, got %v", tt.err, err)
				}
				return
			}
			if outputs := string(document.CanonicalJSON(got.Result.Get("outputs"))); err != nil || outputs != tt.want {
				t.Errorf("want %s, got %s and %v", tt.want, outputs, err)
			}
		})
	}
}

func TestPlanFollowsTheExitCode(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name, script, output string
		changes, fails       bool
	}{
		{name: "no changes", script: "true", output: expression.Placeholder},
		{name: "changes", script: "exit 2", output: expression.Placeholder, changes: true},
		{name: "a known output", script: `echo '{"id": "next"}' >"$GITOPSCTR_OUTPUTS"; exit 2`, output: "next", changes: true},
		{name: "failure", script: "exit 1", fails: true},
		{name: "a syntax error", script: "if true; then", fails: true},
		{name: "an interpreter", script: "#!/usr/bin/env bash\nset -o pipefail\n[[ 1 ]]", output: expression.Placeholder},
		{name: "an interpreter's options", script: "#!/bin/bash -e -o pipefail\nfalse | true\nexit 2", fails: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			d, u := fixture(t, "observeOutputs: [id]", "plan", tt.script)
			got, err := d.Plan(t.Context(), u)
			if (err != nil) != tt.fails || got.Changes.Any() != tt.changes || got.Outputs.Get("id").Str() != tt.output {
				t.Errorf("want %+v, got %s, the output %q and %v", tt, got.Changes, got.Outputs.Get("id").Str(), err)
			}
		})
	}
}

func TestPlanWithoutChangesKeepsItsOutputVisible(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]bool{"echo Pending drop.sql": true, "echo Pending drop.sql; exit 2": false, "echo": false} {
		d, u := fixture(t, "{}", "plan", script)
		got, err := d.Plan(t.Context(), u)
		if warned := len(got.Warnings) > 0; err != nil || warned != want || warned && !strings.HasSuffix(got.Warnings[0], "Pending drop.sql") {
			t.Errorf("%s: want a warning with the output: %t, got %q and %v", script, want, got.Warnings, err)
		}
	}
}

func TestBashSyntaxNeedsItsInterpreter(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]int{
		"set -euo pipefail":                  1,
		"cd x && source .venv/bin/activate":  1,
		"if [[ -f x ]]; then true; fi":       1,
		"#!/bin/bash\nset -euo pipefail":     0,
		"migrate -source file://. up":        0,
		"grep '[[:digit:]]' x; echo source ": 0,
	} {
		d, u := fixture(t, "{}", "apply", script)
		if got := d.Analyze(driver.Subject{Spec: u.Spec}).Warnings; len(got) != want {
			t.Errorf("%s: want %d warnings, got %v", script, want, got)
		}
	}
}

func TestUnusableInputsAreRefused(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, spec, err string }{
		{"invalid name", "inputs: {db-host: x}", "spec/inputs/db-host: is not a variable name"},
		{"reserved name", "inputs: {GITOPSCTR_OUTPUTS: x}", "spec/inputs/GITOPSCTR_OUTPUTS: is not a variable name"},
		{"also in env", "{inputs: {A: x}, env: {A: z}}", "spec/inputs/A: is also set in spec.env"},
		{"NUL", `inputs: {A: "a\0b"}`, "spec/inputs/A: contains a NUL character"},
		{"too large", "inputs: {A: " + strings.Repeat("x", 128<<10) + "}", "holds at most 128 KiB"},
		{"prepare without source", "prepare: [make]", "spec/prepare: needs a source"},
		{"the largest value", "inputs: {A: " + strings.Repeat("x", maxVariable-len("A=")) + "}", ""},
		{"a lowercase name", "inputs: {db_host: x}", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			d, u := fixture(t, tt.spec, "apply", "true")
			if _, err := d.Reconcile(t.Context(), u); (err == nil) != (tt.err == "") || err != nil && !strings.Contains(err.Error(), tt.err) {
				t.Errorf("want the error %q, got %v", tt.err, err)
			}
		})
	}
}

func TestPlanCommandNeedsALastValueOfEachSecret(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{expression.Placeholder: "skipped, because it needs PGPASSWORD", "last-value": "it ran"} {
		d, u := fixture(t, "secretEnv: {PGPASSWORD: {fromOutput: {unit: db, name: password}}}", "plan", "echo it ran")
		u.Secrets = driver.Secrets{document.As[spec](u.Spec).SecretEnv[0].Value: {Value: document.NewString(value), Unknown: true}}
		if got, err := d.Plan(t.Context(), u); err != nil || !strings.Contains(got.Text, want) {
			t.Errorf("%s: want %q, got %q and the error %v", value, want, got.Text, err)
		}
	}
}
