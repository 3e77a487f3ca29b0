package s3frontend

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestDefaultCacheControl(t *testing.T) {
	t.Parallel()
	for want, keys := range map[string][]string{
		"public, max-age=31536000, immutable": {"assets/index-B4x9Qm1a.js", "assets/index-D_k2-p8c.css", "assets/index-BxKqWmTa.js.map",
			"static/js/main.3f2a9c1b.chunk.js", "static/media/logo.6ce24c58023cc2f8fd88.svg", "workbox-5a5d9309.js", "_next/static/chunks/a.js"},
		"no-cache": {"index.html", "docs/index.html", "sw.js", "app/service-worker.js", "manifest.webmanifest", "_next/static/a.html"},
		"no-store": {"runtime-config.json"},
		"": {"assets/app-settings.js", "assets/app-myWidget.js", "assets/app-UI-theme.css", "assets/Inter-SemiBold.woff2", "lib-20240101.js",
			"report.20240101.pdf", "assets/vendor-es2015v2.js", "550e8400-e29b-41d4-a716-446655440000.png", "jquery-3.7.1.min.js", "favicon.ico"},
	} {
		for _, key := range keys {
			if got := defaultCacheControl(key); got != want {
				t.Errorf("%s: want %q, got %q", key, want, got)
			}
		}
	}
}

func TestValidationFindsWhatDeploymentRefuses(t *testing.T) {
	t.Parallel()
	const reference = "{fromReceipt: {unit: a}}"
	for spec, want := range map[string]string{
		"{}": "",
		"{inputs: {bundle: " + reference + ", bucket: my.site}}":           "",
		"{headers: [{path: '{a,b}/**', cacheControl: ''}]}":                "",
		"{inputs: {bundle: " + reference + "}}":                            "/inputs",
		"{inputs: {bucket: b}}":                                            "/inputs",
		"{inputs: {bundle: " + reference + ", bucket: 's3://b'}}":          "/inputs/bucket",
		"{inputs: {bundle: " + reference + ", bucket: b, url: a.example}}": "/inputs/url",
		"{headers: [{path: /assets/**, cacheControl: a}]}":                 "/headers/0/path",
		"{headers: [{path: '[', cacheControl: a}]}":                        "/headers/0/path",
		"{headers: [{path: a}]}":                                           "/headers/0",
		`{headers: [{path: a, contentType: "a\nb"}]}`:                      "/headers/0/contentType",
	} {
		n, err := document.Decode("unit.yaml", []byte(spec))
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if problem, ok := errors.AsType[*driver.Error](New(Options{}).Analyze(driver.Subject{Spec: n}).Invalid); ok {
			got = problem.Pointer
		}
		if got != want {
			t.Errorf("%s: want an error at %q, got %q", spec, want, got)
		}
	}
}
