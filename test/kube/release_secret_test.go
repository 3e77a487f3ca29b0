package kube

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// The chart also puts the secret, and values derived from it, where no Secret hides them.
func TestReleaseSecretValues(t *testing.T) {
	const first, second = "first-canary-4711", "second-canary-0815"
	t.Setenv("HIDDEN", first)
	r := repositoryOn(connect(t))
	r.allowDeletions()
	r.ownProcess = true
	r.shopChart(doc("apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {password: '{{ .Values.auth.password }}'}") +
		configMap("app", "x: '"+tagValue+"', url: 'db://user:{{ .Values.auth.password }}@host', hash: '{{ sha256sum .Values.auth.password }}', "+
			"basic: '{{ print \"user:\" .Values.auth.password | b64enc }}'"))
	declare := func(tag string) {
		r.shop("values: {tag: " + tag + ", auth: {user: shop}}, secretValues: {/auth/password: HIDDEN}")
	}
	file := filepath.Join(t.TempDir(), "plan.json")
	var seen string
	deploy := func() {
		seen += r.preview(0, "--out", file, "--allow-empty") + r.converge(0, "--reviewed", file, "--allow-empty")
		plan, err := os.ReadFile(file)
		check(t, err)
		seen += string(plan)
	}
	declare("one")
	deploy()
	r.contains(r.secretValue("db", "password"), first)
	t.Setenv("HIDDEN", second)
	seen += r.run(1, "verify", "--environment", "dev")
	declare("two")
	deploy()
	r.contains(r.secretValue("db", "password"), second)
	r.contains(seen, "+  url: '*** (after)'")
	check(t, r.resource(configMaps).Delete(t.Context(), "app", metav1.DeleteOptions{}))
	seen += r.run(1, "verify", "--environment", "dev") + r.run(0, "reconcile", "--environment", "dev", "--unit", "app", "--reapply", "--yes")
	r.shop("values: {tag: two, auth: {password: public}}")
	deploy()
	r.drop("app")
	deploy()
	for _, secret := range []string{first, second} {
		encode := base64.StdEncoding.EncodeToString
		r.hides(seen+r.everythingInGit(), secret, encode([]byte(secret)), encode([]byte("user:"+secret)), document.SHA256Hex([]byte(secret)))
	}
}

// The chart fails or omits the object when the secret is replaced, so no comparison finds the fields that depend on it.
func TestReleaseThatParsesItsSecret(t *testing.T) {
	const password = "parsed-canary-4711"
	t.Setenv("HIDDEN", `{"password": "`+password+`"}`)
	for name, template := range map[string]string{
		"fails": configMap("app", `x: '{{ (fromJson .Values.login).password | required "no password" | sha256sum }}'`),
		"omits": "{{ with (fromJson .Values.login).password }}\n" + configMap("app", "x: '{{ sha256sum . }}'") + "\n{{ end }}\n",
	} {
		t.Run(name, func(t *testing.T) {
			r := repositoryOn(connect(t))
			r.ownProcess = true
			r.shopChart(template)
			r.shop("secretValues: {/login: HIDDEN}")
			plan, hash := r.reviewed(), document.SHA256Hex([]byte(password))
			r.contains(r.value("app", "x"), hash)
			r.hides(plan+r.everythingInGit(), password, hash)
			r.contains(plan, "data: '*** (after)'")
		})
	}
}

func TestReleaseWithEncryptedValues(t *testing.T) {
	const secret = "sops-canary-4711"
	t.Setenv("TEAM_AGE", ageKey)
	r := repositoryOn(connect(t))
	r.ownProcess = true
	r.shopChart(configMap("app", "x: '"+tagValue+"', hash: '{{ sha256sum .Values.password }}', metadata: '{{ hasKey .Values \"sops\" }}'"))
	r.writeEncrypted("secrets.yaml", "tag: readable\npassword: "+secret+"\n", "--encrypted-regex", "password")
	r.shop("valuesFiles: [../secrets.yaml]")
	r.contains(r.converge(1), "secrets.yaml")
	r.wantStatuses("")
	r.shop("valuesFiles: [../secrets.yaml], secretEnv: {SOPS_AGE_KEY: TEAM_AGE}")
	plan, hash := r.reviewed(), document.SHA256Hex([]byte(secret))
	r.contains(plan, "x: readable")
	r.contains(r.value("app", "hash")+" "+r.value("app", "metadata"), hash+" false")
	r.hides(plan+r.everythingInGit(), secret, hash)
}

func TestReleaseHidesWhatLookupReads(t *testing.T) {
	const password, pin = "lookup-canary-4711", "q7z9"
	r := newRepository(t)
	r.ownProcess = true
	r.kubectlApply(bare("Secret", "name: db, namespace: NS") + "stringData: {password: " + password + ", pin: " + pin + "}\n")
	read := `{{ $db := (lookup "v1" "Secret" .Release.Namespace "db").data }}` + "\n"
	r.shopChart(read + configMap("app", "x: '"+tagValue+"', url: 'db://{{ b64dec $db.password }}@host', pin: '{{ b64dec $db.pin }}', loud: '{{ b64dec $db.password | upper }}'"))
	r.shop("values: {tag: one}")
	seen := r.reviewed()
	r.contains(seen, "x: one")
	r.contains(r.value("app", "url")+r.value("app", "pin"), password, pin)

	r.shopChart(read + `{{ fail (printf "%s is wrong" (b64dec $db.pin)) }}`)
	seen += r.preview(1)
	r.shopChart(read + bare("ConfigMap", "name: app, labels: {x: '{{ b64dec $db.password | upper }}!'}"))
	seen += r.preview(1)
	r.contains(seen, "*** is wrong", "metadata.labels")
	r.shopChart(tagged("app"))
	seen += r.reviewed()
	r.contains(seen, "-  url: '*** (before)'")
	r.hides(seen+r.everythingInGit(), password, strings.ToUpper(password), pin)
}

func TestTakeoverHidesEarlierValues(t *testing.T) {
	const password = "earlier-canary"
	r := newRepository(t)
	r.ownProcess = true
	r.shopChart(configMap("app", "x: '"+tagValue+"', zone: '{{ .Values.zone }}', url: 'db://{{ .Values.login }}@host'"))
	r.helm("install", "shop", filepath.Join(r.dir, "chart"), "--set", "tag=version-one,zone=eu-north,login="+password)
	r.shop("values: {tag: version-two, zone: eu-north}")
	plan := r.reviewed()
	r.contains(plan, "-  url: db://***@host", "-  x: version-one", "zone: eu-north")
	r.hides(plan, password)
	r.contains(r.value("app", "url"), "db://@host")
}

// SOPS encrypts every value by default, so the image's name and a setting of the chart count as secrets.
func TestEverydayWordsKeepAnImageReviewed(t *testing.T) {
	t.Setenv("TEAM_AGE", ageKey)
	r := repositoryOn(connect(t))
	file := filepath.Join(t.TempDir(), "plan.json")
	r.shopChart(`{{ if not (has .Values.stage (list "production" "test")) }}{{ fail "unknown stage" }}{{ end }}` + "\n" + web(tagValue, "", ""))
	r.writeEncrypted("secrets.yaml", "stage: production\nuser: example\n")
	declare := func(tag string) {
		r.shop("wait: false, valuesFiles: [../secrets.yaml], secretEnv: {SOPS_AGE_KEY: TEAM_AGE}, values: {tag: " + tag + "}")
	}
	declare("one")
	r.converge(0)
	declare("two")
	r.preview(0, "--out", file)
	declare("unreviewed")
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for spec/template/spec/containers/0/image")
	declare("two")
	r.converge(0, "--reviewed", file)
	r.wantWeb("two", 1)
}
