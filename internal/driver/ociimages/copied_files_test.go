package ociimages_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestCopiedFilesOutsideTheTagAreInputs(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, source, instructions, ignored, want string }{
		{"the whole repository", "path: apps/api", "COPY . /", ".dockerignore", "apps/web/x.js go.mod go.sum lib/log.go"},
		{"ignored files", "path: apps/api", "COPY . /", "*\n!apps/api\n!lib", "lib/log.go"},
		{"a parent of the source", "path: apps/api", "COPY apps /", "", "apps/web/x.js"},
		{"a wildcard", "path: apps/api", "COPY go.* /", "", "go.mod go.sum"},
		{"a wildcard for a directory", "path: apps/api", "COPY l* /", "", "lib/log.go"},
		{"a variable", "path: apps/api", "ARG LIB=lib\nCOPY $LIB /", "", "lib/log.go"},
		{"a bind mount", "path: apps/api", "ARG LIB=lib\nRUN --mount=source=$LIB,target=/t true", "", "lib/log.go"},
		{"a path that the tag covers", "path: apps/api", "COPY lib l* /", "", ""},
		{"an extra input", "path: apps/api, extraInputs: [go.mod]", "COPY go.* /", "", "go.sum"},
		{"a Unit that lists its inputs", "path: apps/api, inputs: ['**']", "COPY . /", "", ""},
		{"a source at the root", "path: .", "COPY . /", "", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, nil)
			u := f.unit("{source: {" + tt.source + "}, build: {dockerfile: apps/api/Dockerfile, platform: linux/amd64}}")
			tree := sourceTree{fstest.MapFS{"apps/api/Dockerfile": {Data: []byte("FROM scratch\n" + tt.instructions)}, "apps/web/x.js": {},
				"lib/log.go": {}, "go.mod": {}, "go.sum": {}, ".dockerignore": {Data: []byte(tt.ignored)}}}
			files := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree}).CopiedFiles()
			if got := strings.Join(files, " "); got != tt.want {
				t.Errorf("want %q, got %q", tt.want, got)
			}
		})
	}
}
