package desired

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestTypeFaultsNameBothEnds: a value that came through a reference and does not fit the desired contract is reported at the
// authored reference, with the document and the pointer that it was read from.
func TestTypeFaultsNameBothEnds(t *testing.T) {
	t.Parallel()
	const site = `apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata: {name: site}
spec:
  inputs:
    bundle: example.test/b@sha256:1
    distributionId: D
    url: https://example.test
    bucket: %BUCKET%
    runtimeConfig:
      %CONFIG%
`
	const config = "{schema: 1, apiBase: /api, auth: {mode: cognito, issuer: i, clientId: c}}"
	for _, tt := range []struct {
		name, bucket, config, outputs, want string
		dry                                 bool
	}{
		{
			name: "a scalar of another type", bucket: "{fromReceipt: {unit: net, pointer: /outputs/host}}", config: config, outputs: `{"host":7}`,
			want: `site.yaml:9:5: /spec/inputs/bucket: must be a string, not an integer: the value is /outputs/host of the Receipt of Unit net; change that value, or reference another one`,
		},
		{
			name: "a value that was read as a whole", bucket: "b", config: "fromReceipt: {unit: net, pointer: /outputs/host}", outputs: `{"host":false}`,
			want: `site.yaml:10:5: /spec/inputs/runtimeConfig: must be a mapping, not a boolean: the value is /outputs/host of the Receipt of Unit net; change that value, or reference another one`,
		},
		{
			name: "null where a value is needed", bucket: "{fromReceipt: {unit: net, pointer: /outputs/gone}}", config: config, outputs: `{"gone":null}`,
			want: `site.yaml:9:5: /spec/inputs/bucket: must be a string, not null: the value is /outputs/gone of the Receipt of Unit net; change that value, or reference another one`,
		},
		{
			name: "the Environment", bucket: "{fromEnvironment: {}}", config: config, outputs: `{}`,
			want: `site.yaml:9:5: /spec/inputs/bucket: must be a string, not a mapping: the value is the Environment document; change that value, or reference another one`,
		},
		{
			name: "a dryFallback", bucket: "{fromReceipt: {unit: none, dryFallback: [x]}}", config: config, outputs: `{}`, dry: true,
			want: `site.yaml:9:5: /spec/inputs/bucket: must be a string, not a list: the value is the dryFallback of fromReceipt none; change that value, or reference another one`,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := setting{source: plane{"net/main.tf": ""}, authored: plane{"net.yaml": netUnit}}
			s.desired = after(s.build(t), nil)
			s.observed = plane{"units/net.yaml": receipt(t, s.desired, "net", `{"applied":{"sourceRevision":"1","path":"net"},"outputs":`+tt.outputs+`}`)}
			s.authored["site.yaml"] = replaceAll(site, "%BUCKET%", tt.bucket, "%CONFIG%", tt.config)
			s.dry = tt.dry
			_, err := Resolve(t.Context(), s.input(t))
			if err == nil {
				t.Fatal("want an error")
			}
			if diff := cmp.Diff(tt.want, err.Error()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestValuesThatLookLikeReferences: a Receipt cannot smuggle a reference into a desired document. Only the Unit that reads it is
// held back.
func TestValuesThatLookLikeReferences(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"fromReceipt", "fromArtifact", "fromPromotion", "fromEnvironment", "fromParameter"} {
		t.Run(key, func(t *testing.T) {
			t.Parallel()
			s := setting{source: plane{"net/main.tf": "", "app/main.tf": "", "web/main.tf": ""}, authored: plane{"net.yaml": netUnit}}
			s.desired = after(s.build(t), nil)
			s.observed = plane{"units/net.yaml": receipt(t, s.desired, "net", `{"applied":{"sourceRevision":"1"},"outputs":{"host":{"a":[{"`+key+`":{"unit":"x"}}]},"list":[1]}}`)}
			s.authored["app.yaml"] = terraformUnit("app", "host: {fromReceipt: {unit: net, pointer: /outputs/host}}")
			s.authored["web.yaml"] = terraformUnit("web", "list: {fromReceipt: {unit: net, pointer: /outputs/list}}")
			c := s.build(t)
			d, _ := c.Decision("app")
			want := `app.yaml:8:7: /spec/terraform/variables/host/a/0/` + key + `: a desired document cannot hold the key "` + key + `": ` +
				`the value is /outputs/host/a/0/` + key + ` of the Receipt of Unit net; rename the key there, or read another value`
			if d.Err == nil || d.Err.Error() != want || d.Disposition != Omitted || d.Reason != "value cannot be stored: net" {
				t.Errorf("want %s, got %v, %s, %s", want, d.Err, d.Disposition, d.Reason)
			}
			if c.Unit("web") == nil || c.Unit("app") != nil {
				t.Errorf("want web alone, got %v", after(c, nil))
			}

			// A document from before stays, and the stored reason gives way when the Unit only waits again.
			s.desired, s.observed = after(c, s.desired), nil
			waiting, _ := s.build(t).Decision("app")
			if waiting.Err != nil || waiting.Reason != "receipt does not exist: net" {
				t.Errorf("want a wait, got %v, %s", waiting.Err, waiting.Reason)
			}
		})
	}
}

// Consumers do not repeat the error of their producer.
func TestAnErrorIsReportedOnce(t *testing.T) {
	t.Parallel()
	s := pair(t)
	s.authored["net.yaml"] = replaceAll(netUnit, "terraform: {", "terraform: {variables: {a: {fromEnvironment: {pointer: /nope}}}, ")
	s.source["web/main.tf"], s.authored["web.yaml"] = "", terraformUnit("web", appVariables)
	_, err := Resolve(t.Context(), s.input(t))
	if err == nil {
		t.Fatal("want an error")
	}
	want := `net.yaml:6:30: /spec/terraform/variables/a: fromEnvironment /nope cannot be resolved: JSON Pointer "/nope": at "nope": no such key; available keys: name`
	if diff := cmp.Diff(want, err.Error()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
