package history

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// namedCommits is a FileComparer in which the commit "edited" has other files, "foreign" other foreign settings, and "lost" cannot be read.
type namedCommits struct{}

func (namedCommits) Changed(_ context.Context, _ inputs.Unit, _, to string) ([]string, error) {
	switch to {
	case "edited":
		return []string{"main.tf"}, nil
	case "lost":
		return nil, gitstate.ErrNoCommit
	}
	return nil, nil
}

func (namedCommits) OnlyForeign(_ context.Context, _ inputs.Unit, _, to string) bool {
	return to == "foreign"
}

func TestOnlyForeignSettingsExcuseAnotherHash(t *testing.T) {
	t.Parallel()
	spec := decode(t, "{source: {path: app, revision: one, inputHash: h}, size: s, zone: z, resolvedInputs: {receipts: {db: r}}}")
	repinned := spec.With("source", decode(t, "{path: app, revision: foreign, inputHash: other}"))
	c := Comparer{Files: namedCommits{}, References: references.Record{{At: "/zone"}}}
	a := VersionOf(&resource.Unit{Kind: "Command", Spec: spec})
	for _, tt := range []struct {
		name, fields string
		want         []string
	}{
		{"nothing else", "{}", nil},
		{"a new value of the producer", "{zone: new, resolvedInputs: {receipts: {db: new}}}", nil},
		{"another value of the same Receipt", "{zone: new}", []string{"/source"}},
		{"another producer", "{resolvedInputs: {receipts: {cache: r}}}", []string{"/source"}},
		{"a setting", "{size: new}", []string{"/size"}},
		{"another directory", "{source: {path: web, revision: foreign, inputHash: other}}", []string{"/source"}},
		{"a file", "{source: {path: app, revision: edited, inputHash: other}}", []string{"main.tf"}},
		{"a lost commit", "{source: {path: app, revision: lost, inputHash: other}}", []string{"/source"}},
	} {
		edited := repinned
		for _, f := range decode(t, tt.fields).Fields() {
			edited = edited.With(f.Key, f.Value)
		}
		b := VersionOf(&resource.Unit{Kind: "Command", Spec: edited})
		if diff := cmp.Diff(tt.want, c.Edits(t.Context(), a, b)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
		if want, got := tt.want == nil, c.Same(t.Context(), a, b); got != want {
			t.Errorf("%s: want the same to be %v, got %v", tt.name, want, got)
		}
		if b.Spec = nil; c.Same(t.Context(), a, b) {
			t.Errorf("%s: a waiting version is the same, although only its hash shows its settings", tt.name)
		}
	}
}

func TestSame(t *testing.T) {
	t.Parallel()
	spec := decode(t, "{source: {path: app, revision: one, inputHash: h}, size: s, zone: z, resolvedInputs: r, materialization: m}")
	for _, tt := range []struct {
		field, value string
		// want are the identities under which the edited version is still the same.
		want []CompareOptions
	}{
		{"/resolvedInputs", "other", []CompareOptions{ByInputHash, ByDefinition}},
		{"/source/revision", "two", []CompareOptions{ByInputHash, ByDefinition}},
		{"/source/revision", "edited", nil},
		{"/source/revision", "lost", []CompareOptions{ByInputHash}},
		{"/source/inputHash", "other", []CompareOptions{ByDefinition}},
		{"/materialization", "other", []CompareOptions{ByInputHash, ByDefinition}},
		{"/zone", "other", []CompareOptions{ByInputHash, ByDefinition}},
		{"/size", "other", nil},
	} {
		a := VersionOf(&resource.Unit{Kind: "Command", Spec: spec})
		b := VersionOf(&resource.Unit{Kind: "Command", Spec: spec.WithAt(tt.field, document.NewString(tt.value))})
		var got []CompareOptions
		for _, identity := range []CompareOptions{ByInputHash, ByDefinition} {
			c := Comparer{Files: namedCommits{}, References: references.Record{{At: "/zone"}}, Identity: identity}
			if c.Same(t.Context(), a, b) {
				got = append(got, identity)
			}
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s set to %s (-want +got):\n%s", tt.field, tt.value, diff)
		}
	}
}
