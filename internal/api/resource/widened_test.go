package resource

import (
	"strings"
	"testing"
)

func TestWidenedFieldsAreNotPortable(t *testing.T) {
	t.Parallel()
	const (
		site    = "FrontendS3Cloudfront\nspec: {inputs: {bundle: b, bucket: b, url: u, "
		cognito = "runtimeConfig: {schema: 1, apiBase: a, auth: {mode: cognito, issuer: i, clientId: c}}"
		bundle  = "ViteOciBundle\nspec: {source: {path: web}, build: "
	)
	for text, want := range map[string]string{
		site + "distributionId: d, " + cognito + "}}":                         "",
		site + "distributionId: d, runtimeConfig: {fromPromotion: {}}}}":      "",
		site + "distributionId: d, runtimeConfig: {a: {fromParameter: {}}}}}": "",
		site + cognito + "}}": `missing field "distributionId"`,
		site + "distributionId: d, runtimeConfig: {currency: EUR}}}": "/spec/inputs/runtimeConfig/currency: not portable",
		bundle + "{nodeVersion: '24'}}":                              "",
		bundle + "{nodeVersion: '22'}}":                              "/spec/build/nodeVersion: not portable",
		bundle + "{nodeVersion: '24', output: out}}":                 "/spec/build/output: not portable",
	} {
		err := CheckPortable("u.yaml", parse(t, "apiVersion: unit.gitopsctr.io/v1\nmetadata: {name: u}\nkind: "+text))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", text, want, err)
		}
	}
}

func TestOnlyTheOriginalRuntimeConfigurationIsReordered(t *testing.T) {
	t.Parallel()
	const auth = "auth: {clientId: c, issuer: i, mode: cognito}"
	for config, want := range map[string]string{auth + ", apiBase: a, schema: 1.0": "schema", auth + ", apiBase: a, schema: 2": "auth"} {
		spec, err := BuildDesiredSpec("FrontendS3Cloudfront", parse(t, "{inputs: {bundle: b, bucket: b, runtimeConfig: {"+config+"}}}"), nil, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := spec.Path("inputs", "runtimeConfig").Fields()[0].Key; got != want {
			t.Errorf("%s: want %s first, got %s", config, want, got)
		}
	}
}
