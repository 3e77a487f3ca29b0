package resourcetest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

type recorder struct {
	testing.TB
	errors []string
}

func (r *recorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func TestCheckTypesFindsEveryDisagreement(t *testing.T) {
	t.Parallel()
	type spec struct {
		resource.Settings
		Source  *resource.Source `json:"source"`
		Build   *document.Node   `json:"build"`
		Publish struct {
			Targets document.Table[struct {
				Type       string `json:"type"`
				Repository string `json:"repo"`
				Cluster    int    `json:"cluster"`
				Profile    string `json:"profile"`
			}] `json:"targets"`
		} `json:"publish"`
	}
	type result struct {
		Extra string `json:"extra"`
	}
	r := &recorder{TB: t}
	CheckTypes[spec, result](r, "OciImages")
	slices.Sort(r.errors)
	want := []string{
		"/spec/build: the schema declares fields, so use a struct",
		"/spec/copy: not in the struct",
		"/spec/publish/credentialProvider: not in the struct",
		"/spec/publish/tags: not in the struct",
		`/spec/publish/targets/*/cluster: int cannot hold ["string"]`,
		"/spec/publish/targets/*/repo: not in the schema",
		"/spec/publish/targets/*/repository: not in the struct",
		"/spec/testedImage: not in the struct",
		"/status/result/extra: not in the schema",
	}
	if diff := cmp.Diff(want, r.errors); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
