package ociimages_test

import (
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

// A sourceTree is a source in memory.
type sourceTree struct{ fstest.MapFS }

func (sourceTree) ID(string) string                { return "" }
func (sourceTree) Real(name string) (string, bool) { return name, true }

var _ driver.Tree = sourceTree{}

func TestWhatTheInputHashLeavesOutIsWarnedOf(t *testing.T) {
	t.Parallel()
	const pinned = "FROM debian@sha256:e5f776753214713f148aa9e57b3b2a1f27335a8f3b686836e7998cc7555297d2\n"
	lost := func(what string) []string {
		return []string{"app/Dockerfile: a change of " + what + " builds no new image: source.path and source.inputs leave it out"}
	}
	for name, test := range map[string]struct {
		source, dockerfile string
		want               []string
	}{
		"all inside":          {"path: app", "FROM scratch\nCOPY app/main.go app/sub /x/\n", nil},
		"a path outside":      {"path: app", pinned + "COPY --chown=1:1 app ./shared/lib /x/\n", nil},
		"the whole tree":      {"path: app, inputs: ['**']", pinned + "COPY . .\n", lost("the whole repository (line 2)")},
		"no listed inputs":    {"path: app", pinned + "COPY . .\n", nil},
		"the whole is input":  {"path: .", pinned + "COPY . .\n", nil},
		"inputs that reach":   {`path: ., inputs: ["app/**", "shared/**/*.go"]`, pinned + "COPY app shared /x/\n", nil},
		"inputs that do not":  {`path: app, inputs: ["**/*.go"]`, pinned + "ADD app/main.go app/data.txt /x/\n", lost("app/Dockerfile itself, app/data.txt (line 2)")},
		"a wildcard":          {"path: app, inputs: ['**']", pinned + "COPY package*.json ./\n", lost("package-lock.json, package.json (line 2)")},
		"a partly listed one": {"path: app, inputs: ['**'], extraInputs: [package.json]", pinned + "COPY package*.json ./\n", lost("package-lock.json (line 2)")},
		"a listed one":        {"path: app, extraInputs: ['package*.json']", pinned + "COPY package*.json ./\n", nil},
		"one in the source":   {"path: app", pinned + "COPY app/*.go ./\n", nil},
		"one without a match": {"path: app", pinned + "COPY yarn.lock* ./\n", nil},
		"a bind mount":        {"path: app", pinned + "RUN --mount=type=bind,source=tools,target=/t /t/x\n", nil},
		"of other stages":     {"path: app", pinned + "COPY --from=build /x /y\nADD https://example.com/x /\nCOPY <<EOF /z\nhello\nEOF\n", nil},
		"an argument":         {"path: app", "ARG VERSION=12\nFROM debian:${VERSION}-slim AS base\nFROM base\nARG DIR\nCOPY app/$DIR /\n", []string{"app/Dockerfile: a newer debian:12-slim (line 2) builds no new image: tags are mutable"}},
		"a given base":        {"path: app", "ARG GIVEN=debian\nFROM $GIVEN\n", []string{"app/Dockerfile: a newer tools (line 2) builds no new image: tags are mutable"}},
		"a referenced base":   {"path: app", "ARG READ=debian\nFROM $READ\n", nil},
		"a computed stage":    {"path: app", "FROM scratch AS arm64-base\nFROM ${TARGETARCH}-base\n", nil},
		"a stage's argument":  {"path: app, inputs: ['**']", pinned + "ARG LIB=shared\nCOPY ${LIB} /lib\n", lost("shared (line 3)")},
		"an extra input":      {"path: app, extraInputs: [shared]", pinned + "ARG LIB=shared\nCOPY ${LIB} /lib\n", nil},
		"a given argument":    {"path: app, inputs: ['**']", "ARG GIVEN=app\n" + pinned + "ARG GIVEN\nCOPY $GIVEN /\n", lost("tools (line 4)")},
		"an inherited one":    {"path: app, inputs: ['**']", "FROM scratch AS base\nENV LIB=shared\nFROM base\nCOPY $LIB/lib /\n", lost("shared/lib (line 4)")},
		"an unknown one":      {"path: app, inputs: ['**']", pinned + "ARG TARGETARCH\nCOPY shared/$TARGETARCH /\n", lost("shared/lib (line 3)")},
		"a mounted one":       {"path: app, inputs: ['**']", pinned + "ARG LIB=shared\nRUN --mount=source=${LIB},target=/t /t/x\n", lost("shared (line 3)")},
		"no Dockerfile":       {"path: app", "FROM scratch\nNONSENSE\n", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, nil)
			u := f.unit("{source: {" + test.source + "}, build: {dockerfile: app/Dockerfile, platform: linux/amd64, args: {GIVEN: tools, READ: " +
				"{fromReceipt: {unit: base}}}}}")
			tree := sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte(test.dockerfile)}, "app/main.go": {}, "app/data.txt": {}, "shared/lib/x.go": {}, "tools/x": {},
				"package.json": {}, "package-lock.json": {}}}
			var got []string
			for _, w := range ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree}).Warnings {
				got = append(got, w.Detail)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
