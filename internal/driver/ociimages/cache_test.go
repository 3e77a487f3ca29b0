package ociimages_test

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

func TestOnlyTheRunnersCacheMayFailToBeWritten(t *testing.T) {
	t.Parallel()
	image, _ := randomImage(t)
	const ignore = ",ignore-error=true"
	for name, test := range map[string]struct{ cache, added string }{
		"the runner's cache":              {"type=gha", ignore},
		"a key in upper case":             {"mode=max,Type=gha", ignore},
		"quoted fields":                   {`"type=gha","scope=a,b"`, ignore},
		"the option as a value":           {"type=gha,scope=ignore-error", ignore},
		"the user's choice":               {"type=gha,ignore-error=false", ""},
		"the user's choice in upper case": {"Ignore-Error=false,type=gha", ""},
		"another cache":                   {"type=inline", ""},
		"the type within a value":         {`type=s3,"name=a,type=gha,b"`, ""},
		"a malformed entry":               {`type=gha,scope="a`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, s := newFixture(t, image), newServer(t, nil)
			f.buildx()
			f.write(filepath.Join(f.Source, "app", "Dockerfile.build.yaml"), "cacheTo: ["+strconv.Quote(test.cache)+"]")
			u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
			f.uris(u)
			want := " --cache-to " + test.cache + test.added + " "
			if calls := strings.Join(f.calls(u), "\n"); !strings.Contains(calls, want) {
				t.Errorf("want %q in:\n%s", want, calls)
			}
		})
	}
}
