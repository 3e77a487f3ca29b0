package ociimages_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
)

func TestVariantOfTheTag(t *testing.T) {
	t.Parallel()
	commit := func(digit string) string { return strings.Repeat(digit, 40) }
	own, equal, other, lost, unreadable := commit("1"), commit("2"), commit("3"), commit("4"), commit("5")
	inputs := map[string]string{own: strings.Repeat("a", 64), equal: strings.Repeat("a", 64), other: strings.Repeat("b", 64)}
	variant := tag + "-" + inputs[own][:16]
	for _, tt := range []struct {
		name string
		// label is the revision label of the image under the usual tag, and "none" stands for no such image.
		label              string
		hasVariant, copies bool
		// recorded and want name an image: usual, variant or built.
		recorded, want string
		mode           driver.Mode
		wantTag        string
	}{
		{name: "a first image", label: "none", want: "built", wantTag: tag},
		{name: "an image of equal inputs", label: equal, want: "usual", wantTag: tag},
		{name: "an image of other inputs", label: other, want: "built", wantTag: variant},
		{name: "an image without the label", want: "usual", wantTag: tag},
		{name: "a label that is no commit", label: "v1.2", want: "usual", wantTag: tag},
		{name: "an image of a lost commit", label: lost, want: "usual", wantTag: tag},
		{name: "a first image with unlisted files", label: "none", copies: true, want: "built", wantTag: variant},
		{name: "unlisted files that are equal", label: equal, copies: true, want: "usual", wantTag: tag},
		{name: "unlisted files and no label", copies: true, want: "built", wantTag: variant},
		{name: "unlisted files and a lost commit", label: lost, copies: true, want: "built", wantTag: variant},
		{name: "unlisted files in a recorded image", copies: true, recorded: "usual", want: "usual", wantTag: tag},
		{name: "a commit that cannot be read", label: unreadable},
		{name: "a recorded image", label: other, hasVariant: true, recorded: "usual", want: "usual", wantTag: tag},
		{name: "a rebuild of a recorded image", label: other, recorded: "usual", mode: driver.Mode{Rebuild: true}, want: "built", wantTag: variant},
		{name: "a published variant", label: other, hasVariant: true, want: "variant", wantTag: variant},
		{name: "a variant that outlives the usual tag", label: "none", hasVariant: true, recorded: "variant", want: "variant", wantTag: variant},
		{name: "a rollback", label: other, mode: driver.Mode{RolledBack: true}, want: "usual", wantTag: tag},
		{name: "a rollback to a variant", label: other, hasVariant: true, mode: driver.Mode{RolledBack: true}, want: "variant", wantTag: variant},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			built, builtDigest := randomImage(t)
			f, s := newFixture(t, built), newServer(t, nil)
			digests := map[string]string{"built": builtDigest}
			publish := func(name, tag, label string) {
				image, _ := randomImage(t)
				image, err := mutate.Config(image, v1.Config{Labels: map[string]string{"org.opencontainers.image.revision": label}})
				if err := errors.Join(err, remote.Write(s.ref("app").Tag(tag), image)); err != nil {
					t.Fatal(err)
				}
				digests[name] = digestOf(t, image)
			}
			if tt.label != "none" {
				publish("usual", tag, tt.label)
			}
			if tt.hasVariant {
				publish("variant", variant, own)
			}
			u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
			u.Spec = u.Spec.With("source", u.Spec.Get("source").With("revision", document.NewString(own)))
			u.Mode = tt.mode
			drivertest.Wire(&u, drivertest.Stubs{HasCopiedFiles: func() bool { return tt.copies }})
			drivertest.Wire(&u, drivertest.Stubs{UntaggedInputs: func(_ context.Context, revision string) (string, error) {
				if revision == unreadable {
					return "", errors.New("the remote is down")
				}
				return inputs[revision], nil
			}})
			if tt.recorded != "" {
				uri := document.NewMap().With("uri", document.NewString(s.Host+"/app@"+digests[tt.recorded]))
				u.Previous.Recorded = map[string]*document.Node{"containers": document.NewMap().With("images", document.NewMap().With("app", uri))}
			}
			plan, planErr := ociimages.New(f.Options).Plan(t.Context(), u)
			result, err := f.reconcile(u)
			if tt.want == "" {
				if err == nil || !strings.Contains(err.Error(), "the remote is down") || f.built() {
					t.Errorf("want the cause and no build, got %v", err)
				}
				return
			}
			if err := errors.Join(planErr, err); err != nil {
				t.Fatal(err)
			}
			tagged, err := remote.Head(s.ref("app").Tag(tt.wantTag))
			if err != nil {
				t.Fatal(err)
			}
			got := result.Artifacts["containers"].Path("images", "app", "uri").Str()
			isNew := tt.want == "built" // its digest changes with its timestamps
			if f.built() != isNew || got != s.Host+"/app@"+tagged.Digest.String() || (!isNew && tagged.Digest.String() != digests[tt.want]) {
				t.Errorf("want the image %q of %v under %s, got %s and a build: %t", tt.want, digests, tt.wantTag, got, f.built())
			}
			if !slices.Contains(strings.Fields(strings.ReplaceAll(plan.Text, ",", "")), s.Host+"/app:"+tt.wantTag) {
				t.Errorf("want the tag %s in the plan, got\n%s", tt.wantTag, plan.Text)
			}
			u.Mode, u.Previous.Recorded = driver.Mode{}, result.Artifacts
			if drift, err := ociimages.New(f.Options).Verify(t.Context(), u); err != nil || drift.Drifted {
				t.Errorf("want no drift, got %q, %v", drift.Text, err)
			}
		})
	}
}

// Some accounts may push an image and look up its tag, but download no blob, which the label is in.
func TestImageWithAnUnreadableLabel(t *testing.T) {
	t.Parallel()
	for status, wantTrust := range map[int]bool{http.StatusForbidden: true, http.StatusUnauthorized: true, http.StatusBadRequest: false} {
		image, digest := randomImage(t)
		f := newFixture(t, nil)
		s := newServer(t, func(w http.ResponseWriter, r *http.Request) bool {
			refuses := r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/blobs/sha256:")
			if refuses {
				w.WriteHeader(status)
			}
			return refuses
		})
		if err := remote.Write(s.ref("app").Tag(tag), image); err != nil {
			t.Fatal(err)
		}
		u := f.with("{app: {type: registry, repository: " + s.Host + "/app}}")
		drivertest.Wire(&u, drivertest.Stubs{UntaggedInputs: func(context.Context, string) (string, error) { return strings.Repeat("a", 64), nil }})
		result, err := f.reconcile(u)
		if (err == nil) != wantTrust || f.built() {
			t.Fatalf("%d: want no build, and success: %t, got %v", status, wantTrust, err)
		}
		if !wantTrust {
			continue
		}
		got := result.Artifacts["containers"].Path("images", "app", "uri").Str()
		if got != s.Host+"/app@"+digest || !strings.Contains(strings.Join(result.Warnings, "\n"), "may not read its label") {
			t.Errorf("%d: want the image %s and a warning, got %s and %q", status, digest, got, result.Warnings)
		}
	}
}

// A release may add an ignored file while another commit edits the rules of another Unit.
func TestRootIgnoreFileIsComparedOnTheSameFiles(t *testing.T) {
	t.Parallel()
	f := newFixture(t, nil)
	u := f.unit("{source: {path: app}, build: {dockerfile: app/Dockerfile, platform: linux/amd64}}")
	tree := func(rules, file string) sourceTree {
		return sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte("FROM scratch\nCOPY app /x")}, file: {}, ".dockerignore": {Data: []byte(rules)}}}
	}
	before := tree("**/*_test.go", "app/main.go")
	for rules, want := range map[string]bool{"**/*_test.go\nweb": false, "web": true} {
		after := tree(rules, "app/fix_test.go")
		relevant := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: after}).ExternalInputs()[0].Relevant
		if got := relevant(before) != relevant(after); got != want {
			t.Errorf("%q: want a change: %t, got %q and %q", rules, want, relevant(before), relevant(after))
		}
	}
}

func TestRootIgnoreFileCountsByTheFilesThatItLeavesOut(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, source, copied, rule string
		want                       bool
	}{
		{"a file of the Unit", "path: app", "app", "**/*.md", true},
		{"a file of another Unit", "path: app", "app", "web", false},
		{"a file of another Unit, with the whole repository", "path: app", ".", "web", true},
		{"the same, for a Unit that lists its inputs", "path: app, inputs: ['**']", ".", "web", false},
		{"a file of the Unit, with the whole repository", "path: app", ".", "app/*.md", true},
		{"a file that is not copied", "path: app", "app/main.go", "**/*.md", false},
		{"an exception", "path: app", "app", "**/*.md\n!app/mail.md", false},
		{"a shared directory", "path: app", "lib", "lib/log.go", true},
		{"an extra input", "path: app, extraInputs: [lib]", ".", "lib/log.go", true},
		{"a file outside source.inputs", "path: app, inputs: ['*.go']", "app", "**/*.md", false},
		{"a source at the root", "path: ., inputs: ['app/**']", "app", "**/*.md", true},
		{"a file of another Unit with brackets in its name", "path: ., inputs: ['**/*.go']", ".", "web", false},
		{"a file of the Unit with brackets in its name", "path: ., inputs: ['**/*.tsx']", ".", "web", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, nil)
			u := f.unit("{source: {" + tt.source + "}, build: {dockerfile: app/Dockerfile, platform: linux/amd64}}")
			describe := func(rule string) (relevant, untagged string) {
				tree := sourceTree{fstest.MapFS{"app/Dockerfile": {Data: []byte("FROM scratch\nCOPY " + tt.copied + " /x")}, "app/main.go": {},
					"app/mail.md": {}, "lib/log.go": {}, "web/notes.txt": {}, "web/[id].tsx": {}, ".dockerignore": {Data: []byte(rule)}}}
				analysis := ociimages.New(f.Options).Analyze(driver.Subject{Spec: u.Spec, Tree: tree})
				parts := analysis.ExternalInputs()
				return parts[len(parts)-1].Relevant(tree), analysis.UntaggedInputs() + strings.Join(analysis.CopiedFiles(), " ")
			}
			relevant, untagged := describe(tt.rule)
			relevantBefore, untaggedBefore := describe("")
			if (relevant != relevantBefore) != tt.want || (untagged != untaggedBefore) != tt.want {
				t.Errorf("want a change: %t, got %q and %q", tt.want, relevant, untagged)
			}
		})
	}
}
