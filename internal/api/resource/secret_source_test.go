package resource

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func unitWithSecrets(secretEnv string) (*AuthoredUnit, error) {
	return DecodeAuthoredUnit("app.yaml", []byte("apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: app}\n"+
		"spec:\n  commands: {apply: 'true'}\n  secretEnv: {"+secretEnv+"}\n"))
}

func TestMalformedSecretSources(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{
		"7":                        "must be the name of an environment variable or a mapping with fromOutput or fromSops",
		"'a b'":                    "is not the name of an environment variable",
		"{fromReceipt: {unit: a}}": "must hold fromOutput or fromSops",
		"{fromOutput: {unit: db}}": `missing field "name"`,
		"{fromSops: {file: /a}}":   "is not a path relative to source.path",
		"{fromSops: {file: a}}":    "fromSops needs spec.source",
		"{fromOutput: {unit: db, name: a}, fromSops: {file: a}}": `unknown field "fromSops"`,
	} {
		if _, err := unitWithSecrets("A: " + source); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "app.yaml:6:") {
			t.Errorf("%s: want %q at line 6, got %v", source, want, err)
		}
	}
}

func TestOutputsOfTheOwnEnvironmentAreLocal(t *testing.T) {
	t.Parallel()
	u, err := unitWithSecrets("A: JOB, B: {fromOutput: {environment: dev, unit: db, name: a}}, C: {fromOutput: {environment: shared, unit: dns, name: a}}")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, use := range SecretsOf(u.Kind, LocalizeOutputs(u.Kind, u.Spec, "dev")) {
		got = append(got, use.At+": "+use.String())
	}
	want := []string{"/secretEnv/A: JOB", "/secretEnv/B: the output a of db", "/secretEnv/C: the output a of shared:dns"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
