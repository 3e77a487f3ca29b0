package helm

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// serveChart starts a chart repository with the chart base 1.0.0, and returns its URL.
func serveChart(t *testing.T, template string) string {
	t.Helper()
	archive, err := chartutil.Save(&helmchart.Chart{Metadata: &helmchart.Metadata{APIVersion: "v2", Name: "base", Version: "1.0.0"},
		Templates: []*common.File{{Name: "templates/all.yaml", Data: []byte(template)}}}, t.TempDir())
	must(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if filepath.Ext(r.URL.Path) == ".tgz" {
			http.ServeFile(w, r, archive)
			return
		}
		_, _ = fmt.Fprint(w, "apiVersion: v1\nentries: {base: [{apiVersion: v2, name: base, version: 1.0.0, urls: [base.tgz]}]}\n")
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestPublishedCharts(t *testing.T) {
	url, replaced := serveChart(t, aOne), serveChart(t, aTwo)
	base := func(repository, fields string) string {
		return "chart: {repository: '" + repository + "', name: base, " + fields + "}, "
	}
	wrapper := func(version string) files {
		return files{"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: base, version: " + version + ", repository: '" + url + "'}]}"}
	}
	stale := wrapper("2.0.0")
	stale["charts/base/Chart.yaml"] = "{apiVersion: v2, name: base, version: 1.0.0}"
	first := given(deployed("", base(url, "version: 1.0.0")))
	unknownLogin := func(u *driver.Unit) {
		u.Secrets = driver.Secrets{{Variable: "TOKEN"}: {Value: document.NewString(expression.Placeholder)}}
	}
	runScenarios(t, planning, map[string]scenario{
		"an installation":              {fields: base(url, "version: 1.0.0"), files: stale, want: []string{"a: create", "chart: base-1.0.0@sha256:", "!WARN"}},
		"a missing version":            {fields: base(url, "version: 2.0.0"), want: []string{"error:", "2.0.0"}},
		"another digest":               {fields: base(url, "version: 1.0.0, digest: 'sha256:"+strings.Repeat("0", 64)+"'"), want: []string{"error:", "is pinned to"}},
		"a replaced archive":           {given: first, fields: base(replaced, "version: 1.0.0") + "values: {a: b}", want: []string{"error:", "is pinned to"}},
		"no download without a change": {given: first, fields: base(replaced, "version: 1.0.0"), want: []string{"plan: no changes"}},
		"instead of a source":          {given: given(deployed(aOne, "")), fields: base(url, "version: 1.0.0"), want: []string{"+chart: base-1.0.0@"}},
		"an unknown login": {fields: base(url, "version: 1.0.0") + "chartLogins: {charts.example.test: {username: a, password: TOKEN}}", unit: with(unknownLogin),
			want: []string{"inexact: its chart is known only"}},
		"a dependency":              {files: wrapper("1.0.0"), want: []string{"a: create"}},
		"a missing dependency":      {files: wrapper("2.0.0"), want: []string{"error:", "2.0.0", "!load the chart"}},
		"a stale subchart at first": {files: stale, chart: aOne, want: []string{"WARN    the dependency base"}},
	})
}

// An earlier release of gitopsctr deployed the string "3e2" as the number 300.
func TestValuesOfAnEarlierRelease(t *testing.T) {
	const quoted = "values: {x: '3e2'}"
	chart := configMap("a", "{{ .Values.x }}")
	asNumber := lastRevision("", func(r *release.Release) { r.Config = tree{"x": 300.0} })
	earlier := given(deployed(chart, quoted), asNumber)
	runScenarios(t, planning, map[string]scenario{
		"the same document":  {given: earlier, chart: chart, fields: quoted, want: []string{"plan: no changes"}},
		"a changed document": {given: earlier, chart: chart, fields: quoted + ", timeoutSeconds: 61", want: []string{"helm upgrade"}},
		"a rollback":         {given: earlier, chart: chart, fields: quoted + ", timeoutSeconds: 61", unit: with(rolledBack), want: []string{"plan: no changes"}},
		"corrected since":    {given: given(deployed(chart, quoted), asNumber, deployed(chart, quoted+", timeoutSeconds: 61")), chart: chart, fields: quoted + ", timeoutSeconds: 61", want: []string{"plan: no changes"}},
		"never deployed so":  {given: given(deployed(chart, quoted)), chart: chart, fields: quoted, want: []string{"plan: no changes"}},
		"set so by an operator": {given: given(deployed(chart, quoted), asNumber, lastRevision("", func(r *release.Release) { r.Info.Description = "" })), chart: chart, fields: quoted,
			want: []string{"helm upgrade", "!300"}},
	})
}

// A decrypter returns the same plaintext for every file.
type decrypter struct {
	driver.Decrypter
	plain string
}

func (d decrypter) Decrypt(context.Context, string, driver.SopsFormat, []byte) ([]byte, error) {
	return []byte(d.plain), nil
}

func TestSecretsInPlans(t *testing.T) {
	const sealed = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"
	encrypted := files{"dev.yaml": "password: " + sealed + "\npin: " + sealed + "\nhost: shop\nsops:\n  mac: " + sealed + "\n"}
	decrypting := func(plain string) []func(*driver.Unit) {
		return with(func(u *driver.Unit) { u.Sops = decrypter{plain: plain} })
	}
	unknown := func(u *driver.Unit) {
		u.Secrets = driver.Secrets{{Variable: "PASSWORD"}: {Value: document.NewString("stand-in"), Unknown: true}}
	}
	lookup := func(kind, name string) string {
		return configMap("b", `{{ (lookup "v1" "`+kind+`" "shop" "`+name+`").data.x }}`)
	}
	runScenarios(t, planning, map[string]scenario{
		"an encrypted values file": {chart: configMap("a", "{{ .Values.password | upper }}") + configMap("b", "{{ .Values.host }}") + configMap("c", "{{ .Values.pin }}"),
			fields: "valuesFiles: [dev.yaml]", files: encrypted, unit: decrypting("{password: canary, host: visible, pin: 91827}"), want: []string{"!canary", "!CANARY", "!x: \"91827", "x: visible"}},
		"a broken one":                   {fields: "valuesFiles: [dev.yaml]", files: encrypted, unit: decrypting("[canary"), want: []string{"error:", "not a YAML mapping", "!canary"}},
		"one without a key":              {fields: "valuesFiles: [dev.yaml]", files: encrypted, want: []string{"error:", "cannot be decrypted"}},
		"a secret that is not known yet": {chart: aOne, fields: "secretValues: {/password: PASSWORD}", unit: with(unknown), want: []string{"password: (known after apply)"}},
		"the time":                       {chart: configMap("a", `{{ now | date "2006" }}`), want: []string{"x: (known after apply)"}},
		"a ConfigMap that lookup reads":  {given: given(applied("kubectl", configMap("c", "dmlzaWJsZQ=="))), chart: lookup("ConfigMap", "c"), want: []string{"x: dmlzaWJsZQ=="}},
		"a record that lookup reads": {given: given(applied("helm", manifestOf("Secret", "name: c", "type: "+releaseRecordType+"\nstringData: {x: visible}"))), chart: lookup("Secret", "c"),
			want: []string{"x: dmlzaWJsZQ=="}},
	})
}
