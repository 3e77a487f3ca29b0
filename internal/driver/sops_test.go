package driver

import (
	"encoding/base64"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

const sealed = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"

func TestSopsFormatOf(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, text string
		want       SopsFormat
		bare       bool
	}{
		{name: "a.yaml", text: "a: ENC\nsops:\n  mac: ENC\n", want: SopsYAML},
		{name: "a.json", text: `{"a": "ENC", "sops": {"mac": "ENC"}}`, want: SopsJSON},
		{name: "a.tfvars", text: `{"data": "ENC", "sops": {"mac": "ENC"}}`, want: SopsBinary},
		{name: "data.json", text: `{"data": "ENC", "sops": {"mac": "ENC"}}`, want: SopsJSON},
		{name: "a.env", text: "a=ENC\nsops_mac=ENC\n", want: SopsDotenv},
		{name: "a.ini", text: "[a]\nb = ENC\n[sops]\nmac = ENC\n", want: SopsINI},
		{name: "copied.yaml", text: "a: ENC\n", bare: true},
		{name: "copied.json", text: `{"a": "ENC"}`, bare: true},
		{name: "settings-of-a-chart.yaml", text: "sops:\n  enabled: true\n"},
	} {
		data := []byte(strings.ReplaceAll(tt.text, "ENC", sealed))
		if got, bare := SopsFormatOf(tt.name, data), HasBareCiphertext(data); got != tt.want || bare != tt.bare {
			t.Errorf("%s: want %q and bare %t, got %q and %t", tt.name, tt.want, tt.bare, got, bare)
		}
	}
}

type mapTree struct{ fstest.MapFS }

func (mapTree) ID(string) string { return "" }

func (m mapTree) Real(name string) (string, bool) {
	_, err := m.Stat(name)
	return name, err == nil
}

func TestAnalyzeSecrets(t *testing.T) {
	t.Parallel()
	tree := mapTree{fstest.MapFS{
		"app/plain.yaml": {Data: []byte("key: value\n")},
		"sealed.yaml":    {Data: []byte("key: " + sealed + "\nsops:\n  mac: " + sealed + "\n")},
	}}
	for spec, want := range map[string][]string{
		"secretEnv: {A: {fromSops: {file: ../sealed.yaml, pointer: /key}}}":  {"input sealed.yaml"},
		"secretEnv: {A: {fromSops: {file: ../sealed.yaml, pointer: /typo}}}": {"broken /secretEnv/A/fromSops/pointer", "input sealed.yaml"},
		"secretEnv: {A: {fromSops: {file: plain.yaml}}}":                     {"error /secretEnv/A/fromSops/file", "input app/plain.yaml"},
		"secretEnv: {A: {fromSops: {file: missing.yaml}}}":                   {"error /secretEnv/A/fromSops/file"},
		"secretEnv: {A: {fromSops: {file: ../../sealed.yaml}}}":              {"error /secretEnv/A/fromSops/file"},
		"secretEnv: {A: {fromOutput: {unit: db, name: password}}, B: JOB}":   nil,
		"terraform: {variables: {a: {fromOutput: {unit: db, name: b}}}}":     {"warning /terraform/variables/a"},
		"terraform: {variables: {a: [x, '" + sealed + "']}}":                 {"invalid spec/terraform/variables/a/1"},
		"terraform: {variables: {a: 'values look like ENC[AES256_GCM,…]'}}":  nil,
	} {
		n, err := document.Decode("spec.yaml", []byte("source: {path: app}\n"+spec))
		if err != nil {
			t.Fatal(err)
		}
		a := Registry{}.Analyze("Terraform", Subject{Spec: n, Tree: tree})
		var got []string
		for label, found := range map[string][]*Error{"error ": a.Errors, "warning ": a.Warnings, "broken ": {a.Broken}} {
			for _, e := range found {
				if e != nil {
					got = append(got, label+e.Pointer)
				}
			}
		}
		if a.Invalid != nil {
			field, _, _ := strings.Cut(a.Invalid.Error(), ":")
			got = append(got, "invalid "+field)
		}
		for _, part := range a.ExternalInputs() {
			got = append(got, "input "+part.Path)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", spec, diff)
		}
	}
}

func TestAddReplaced(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ before, after, want string }{
		{"old-secret", "new-secret", "***"},
		{"postgres://app:old-secret@host-one/db", "postgres://app:new-secret@host-two/db", "postgres://app:***@host-one/db"},
		{`{"user":"someone","password":"old-secret"}`, `{"user":"another","password":"new-secret"}`, `{"user":"someone","password":"***"}`},
		{"#!/bin/bash\nPORT=800000\nPW=old-secret\n", "#!/bin/bash\nPORT=900000\nPW=new-secret\n", "#!/bin/bash\nPORT=800000\nPW=***\n"},
		{"t3.medium", "t3.xlarge", "t3.medium"},
	} {
		m := NewMasker("new-secret")
		m.AddReplaced(tt.before, tt.after)
		if got := m.String(tt.before); got != tt.want {
			t.Errorf("want %q, got %q", tt.want, got)
		}
	}
}

func TestSecretsWithinBase64AreRedacted(t *testing.T) {
	t.Parallel()
	m := NewMasker("correct-horse")
	for _, text := range []string{"correct-horse\n", "a:correct-horse", "app:correct-horse", "user:correct-horse@db"} {
		if encoded := base64.StdEncoding.EncodeToString([]byte(text)); !strings.Contains(m.String(encoded), masked) {
			t.Errorf("%q is shown as %s", text, m.String(encoded))
		}
	}
}
