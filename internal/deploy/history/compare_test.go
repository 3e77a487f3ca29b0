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

// namedCommits is a Files in which the commit "edited" has other files, and "lost" cannot be read.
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

func TestSame(t *testing.T) {
	t.Parallel()
	spec := decode(t, "{source: {path: app, revision: one, inputHash: h}, size: s, zone: z, resolvedInputs: r, materialization: m}")
	for _, tt := range []struct {
		field, value string
		// want are the identities under which the edited version is still the same.
		want []Identity
	}{
		{"/resolvedInputs", "other", []Identity{ByInputHash, ByDefinition}},
		{"/source/revision", "two", []Identity{ByInputHash, ByDefinition}},
		{"/source/revision", "edited", nil},
		{"/source/revision", "lost", []Identity{ByInputHash}},
		{"/source/inputHash", "other", []Identity{ByDefinition}},
		{"/materialization", "other", []Identity{ByInputHash, ByDefinition}},
		{"/zone", "other", []Identity{ByInputHash, ByDefinition}},
		{"/size", "other", nil},
	} {
		a := VersionOf(&resource.Unit{Kind: "Command", Spec: spec})
		b := VersionOf(&resource.Unit{Kind: "Command", Spec: spec.WithAt(tt.field, document.NewString(tt.value))})
		var got []Identity
		for _, identity := range []Identity{ByInputHash, ByDefinition} {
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

func TestDifferencesNameFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b string
		want []string
	}{
		{`{v: {tag: 1, size: 1}}`, `{v: {tag: 2, size: 1}}`, []string{"/v/tag"}},
		{`{v: null}`, `{v: {a/b: 1}}`, []string{"/v/a~1b"}},
		{`{v: [x, read]}`, `{v: [y, new]}`, []string{"/v/0"}},
		{`{v: [x]}`, `{v: []}`, []string{"/v"}},
	} {
		a, errA := document.Decode("a.yaml", []byte(c.a))
		b, errB := document.Decode("b.yaml", []byte(c.b))
		if errA != nil || errB != nil {
			t.Fatal(errA, errB)
		}
		if diff := cmp.Diff(c.want, differences("", a, b, []string{"/v/1"})); diff != "" {
			t.Errorf("%s and %s (-want +got):\n%s", c.a, c.b, diff)
		}
	}
}
