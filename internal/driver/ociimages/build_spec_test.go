package ociimages_test

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestInvalidBuildSettings(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	for fields, want := range map[string]string{
		"platforms: [linux/arm64]":    "/build/platforms",
		"target: --x":                 "/build/target",
		"args: {a-b: c}":              "/build/args/a-b",
		"args: {V: 1.10}":             "/build/args/V",
		"args: {V: [a]}":              "/build/args/V",
		"secrets: {'a,src=b': TOKEN}": "/build/secrets/a,src=b",
		"args: {A: 1, B: true, C: {fromReceipt: {unit: other}}}": "",
	} {
		u := f.unit("{build: {dockerfile: Dockerfile, platform: linux/amd64, " + fields + "}}")
		got := ""
		if invalid, ok := errors.AsType[*driver.Error](ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec}).Invalid); ok {
			got = invalid.Pointer
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", fields, want, got)
		}
	}
}

func TestInputsOfAContextAboveTheSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	tree := sourceTree{fstest.MapFS{
		"services/api/Dockerfile": {Data: []byte("FROM scratch\nCOPY api /api\nCOPY lib/ /lib\nCOPY api/key /key\n")},
		"services/.dockerignore":  {Data: []byte("**/node_modules\n")},
	}}
	u := f.unit("{source: {path: services/api}, build: {context: services, dockerfile: services/api/Dockerfile, platform: linux/amd64}}")
	analysis := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree})
	var external []string
	for _, part := range analysis.ExternalInputs() {
		external = append(external, part.Path)
	}
	if diff := cmp.Diff([]string{"services/.dockerignore", "services/lib"}, external); diff != "" || len(analysis.Warnings) > 0 {
		t.Errorf("warnings %v, external inputs (-want +got):\n%s", analysis.Warnings, diff)
	}
	for _, tt := range []struct {
		file driver.LocalFile
		want driver.Need
	}{
		{driver.LocalFile{Path: "services/api/dist", Dir: true}, driver.Optional},
		{driver.LocalFile{Path: "services/api/node_modules", Dir: true}, driver.Unneeded},
		{driver.LocalFile{Path: "services/notes"}, driver.Unneeded},
		{driver.LocalFile{Path: "services/api/other", Converted: true}, driver.Optional},
		{driver.LocalFile{Path: "services/api/key", Converted: true}, driver.Required},
	} {
		if got := analysis.Files().Needs(tt.file); got != tt.want {
			t.Errorf("%s: want need %d, got %d", tt.file.Path, tt.want, got)
		}
	}
}

func TestAMovedTagIsDriftAndIsRestored(t *testing.T) {
	t.Parallel()
	image, digest := randomImage(t)
	other, _ := randomImage(t)
	f, s := newFixture(t, nil), newServer(t, nil)
	s.put("app", image)
	latest := s.ref("app").Context().Tag("latest")
	if err := remote.Write(latest, other); err != nil {
		t.Fatal(err)
	}
	u := f.unit("{build: {dockerfile: app/Dockerfile, platform: linux/amd64}, publish: {tags: [latest], targets: {app: {type: registry, repository: " + s.Host + "/app}}}}")
	drift, err := ociimages.New(f.Options).Verify(t.Context(), u)
	if err != nil || !drift.Drifted || !strings.Contains(drift.Text, "/app:latest is sha256:") {
		t.Errorf("want the tag as drift, got %+v, %v", drift, err)
	}
	f.uris(u)
	if got, err := remote.Head(latest); err != nil || got.Digest.String() != digest || len(f.calls(u)) > 0 {
		t.Errorf("want %s without a build, got %v, %v, %v", digest, got, err, f.calls(u))
	}
}
