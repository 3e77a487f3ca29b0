package document_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

type Inlined struct {
	Wait time.Duration `json:"wait,omitzero"`
}

type typed struct {
	Name  string  `json:"name"`
	Count int     `json:"count,omitzero"`
	Prune bool    `json:"prune,omitzero"`
	Path  *string `json:"path"`
	Inlined
	Files   []string               `json:"files"`
	Env     document.Table[string] `json:"env,omitzero"`
	Values  *document.Node         `json:"values,omitzero"`
	Child   *typed                 `json:"child,omitzero"`
	Derived string
}

func TestAs(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, text string
		want       typed
	}{
		{"null is absent", `{name: null, path: null, files: null, env: null, values: null, child: null}`, typed{}},
		{"empty is not absent", `{path: "", files: [], env: {}, child: {}}`,
			typed{Path: new(""), Files: []string{}, Env: document.Table[string]{}, Child: &typed{}}},
		{"references leave zero values", `{name: &r {fromEnvironment: {}}, count: *r, path: *r, files: [*r, a]}`, typed{Files: []string{"", "a"}}},
		{"a whole float is an integer", `{count: 2.0}`, typed{Count: 2}},
		{"untagged fields are skipped", `{Derived: a, "": b}`, typed{}},
	} {
		n, err := document.Decode("x.yaml", []byte(tc.text))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tc.want, document.As[typed](n)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tc.name, diff)
		}
	}
}

func TestFromKeepsTheBytes(t *testing.T) {
	t.Parallel()
	const want = `name: a
count: 3
prune: true
path: p
wait: 1m30s
files:
- f
env:
  Z: z
  A: a
values:
  z: 1.0
  a: 123456789012345678901234567890
child:
  name: ''
  path: null
  files: []
`
	n, err := document.Decode("x.yaml", []byte(want))
	if err != nil {
		t.Fatal(err)
	}
	v := document.As[typed](n)
	v.Child.Files = nil
	got, err := document.Encode(document.YAML, document.From(v))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRecordRoundTrip(t *testing.T) {
	t.Parallel()
	type record struct {
		At     time.Time      `json:"at"`
		Counts map[string]int `json:"counts"`
		Ref    string         `json:"ref" document:"nullzero"`
		Limits Inlined        `json:",inline"`
	}
	want := record{At: time.Date(2031, 4, 5, 6, 7, 8, 0, time.UTC), Counts: map[string]int{"b": 2, "a": 1}, Limits: Inlined{Wait: time.Second}}
	n := document.From(want)
	const text = `{"at":"2031-04-05T06:07:08Z","counts":{"a":1,"b":2},"ref":null,"wait":"1s"}`
	if diff := cmp.Diff(text, string(document.CanonicalJSON(n))); diff != "" {
		t.Errorf("From (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(want, document.As[record](n)); diff != "" {
		t.Errorf("As (-want +got):\n%s", diff)
	}
}

func TestFromOmitsFieldsTaggedWithADash(t *testing.T) {
	type hold struct {
		ID   string `json:"id"`
		Lift string `json:"-"`
	}
	if want, got := `{"id":"a"}`, string(document.CanonicalJSON(document.From(hold{"a", "b"}))); want != got {
		t.Errorf("want %s, got %s", want, got)
	}
}
