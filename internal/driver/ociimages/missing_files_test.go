package ociimages_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestCopiedFilesThatTheContextLacks(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	for name, test := range map[string]struct{ lines, build, settings, want string }{
		"a file":                           {lines: "COPY src/a target/app.jar /", want: "target/app.jar (line 2)"},
		"a pattern in a missing directory": {lines: "ARG JAR=target/*.jar\nADD $JAR /", want: "target/*.jar (line 3)"},
		"a name with a version":            {lines: "ARG N\nCOPY app-$N.jar /a", want: "app-*.jar (line 3)"},
		"patterns on their own":            {lines: "COPY .npmrc* /\nCOPY go.su[m] /\nCOPY src/*a /"},
		"a mount":                          {lines: "RUN --mount=source=go.sum,target=/s true", want: "go.sum (line 2)"},
		"an ignored file":                  {lines: "COPY key /", want: "key (line 2)"},
		"present and optional files":       {lines: "COPY . src yarn.lock* src/*.pem /"},
		"other origins":                    {lines: "COPY --from=image /a /\nADD https://example.test/a /\nCOPY <<END /a\ntext\nEND"},
		"an unknown variable":              {lines: "ARG TARGETARCH\nCOPY $TARGETARCH/a /"},
		"an argument of the Unit":          {lines: "ARG DIR=gone\nCOPY $DIR /", build: "args: {DIR: src}"},
		"an argument of the settings":      {lines: "ARG DIR=gone\nCOPY $DIR /", settings: "args: {DIR: src}"},
		"a stage that is skipped":          {lines: "COPY gone /\nFROM scratch\nCOPY src /"},
		"a stage after the target":         {lines: "FROM first\nCOPY gone /", build: "target: first"},
		"a base stage":                     {lines: "COPY gone /\nFROM first", want: "gone (line 2)"},
		"a stage that is copied from":      {lines: "COPY gone /\nFROM scratch\nCOPY --from=0 / /", want: "gone (line 2)"},
	} {
		tree := sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte("FROM scratch AS first\n" + test.lines + "\n")}, "app/src/a": {}, "app/key": {},
			"app/.dockerignore": {Data: []byte("key")}, "app/Dockerfile.build.yaml": {Data: []byte("{" + test.settings + "}")}}}
		u := f.unit("{build: {context: app, dockerfile: app/Dockerfile, platform: linux/amd64, " + test.build + "}}")
		got := ""
		if missing := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree}).MissingFiles(); missing != nil {
			got, _, _ = strings.Cut(strings.TrimPrefix(missing.Detail, "app/Dockerfile copies "), ", which")
		}
		if got != test.want {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}
