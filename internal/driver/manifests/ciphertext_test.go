package manifests

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

const (
	sealed     = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"
	sealedFile = "password: " + sealed + "\nsops:\n  mac: " + sealed + "\n"
)

func TestCiphertextIsPublishedOnlyWhereItCanBeDecrypted(t *testing.T) {
	t.Parallel()
	const (
		secret   = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"
		metadata = "sops: {mac: '" + sealed + "'}\n"
		value    = "stringData: {password: '" + sealed + "'}\n"
	)
	encoded := func(text string) string {
		return "data: {a: " + base64.StdEncoding.EncodeToString([]byte(text)) + "}\n"
	}
	for _, tt := range []struct{ name, object, direct, external string }{
		{"an encrypted Secret", secret + value + metadata, "refused", "published"},
		{"a value without metadata", secret + value, "refused", "refused"},
		{"a value in base64", secret + encoded(sealed), "refused", "refused"},
		{"a whole file", secret + encoded(sealedFile), "warned", "published"},
		{"for an operator", "apiVersion: example.com/v1\nkind: SopsSecret\nmetadata: {name: db}\n" + value + metadata, "published", "published"},
		{"in a list", "apiVersion: v1\nkind: Pod\nmetadata: {name: db}\nspec: {args: [null, 1, '--key=" + sealed + "']}\n", "refused", "refused"},
		{"no ciphertext", secret + encoded("ENC[other]"), "published", "published"},
	} {
		objects, err := manifest.Read(map[string][]byte{"a.yaml": []byte(tt.object)})
		check(t, err)
		for external, want := range map[bool]string{false: tt.direct, true: tt.external} {
			got := "published"
			if warnings, err := checkCiphertext(objects, external); err != nil {
				got = "refused"
			} else if len(warnings) > 0 {
				got = "warned"
			}
			if got != want {
				t.Errorf("%s, external %t: want %s, got %s", tt.name, external, want, got)
			}
		}
	}
}

func TestEncryptedInputsOfRenderersAreRefused(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"templates/a.yaml":   "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: '{{ sha1sum .Values.password }}'}\n",
		"secrets.yaml":       sealedFile,
		"kustomization.yaml": "secretGenerator: [{name: a, envs: [secrets.env]}]\n",
		"secrets.env":        "password=" + sealed + "\nsops_mac=" + sealed + "\n",
	}
	for _, materialize := range []string{
		"{type: helm, releaseName: shop, namespace: shop, valuesFiles: [secrets.yaml]}", "{type: kustomize, allowSecrets: true}",
	} {
		if _, err := render(t, files, materialize); err == nil || !strings.Contains(err.Error(), "SOPS") {
			t.Errorf("%s: want an error about SOPS, got %v", materialize, err)
		}
	}
}

func TestPublishedCiphertextIsNotDelivered(t *testing.T) {
	t.Parallel()
	payload := map[string][]byte{"a.yaml": []byte("apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {a: '" + sealed + "'}\n")}
	if _, err := New(Options{}).Reconcile(t.Context(), drivertest.Unit(driver.Unit{Payload: payload})); err == nil || !strings.Contains(err.Error(), "SOPS") {
		t.Errorf("want an error about SOPS, got %v", err)
	}
}
