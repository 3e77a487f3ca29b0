package forecast

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestPredictedPathOfAGeneratedUnit(t *testing.T) {
	t.Parallel()
	spec, err := document.DecodeLenient("spec.json", []byte(`{"source": {"path": "dev", "revision": "abc"}, "terraform": {"terragrunt": {"unit": ".terragrunt-stack/db"}}}`))
	if err != nil {
		t.Fatal(err)
	}
	u := &resource.Unit{Kind: "Terraform", Spec: spec}
	for _, predicted := range []*document.Node{withAppliedPath(nil, u, driver.Plan{}), predict(u, driver.Plan{}, nil)} {
		if want, got := "dev/.terragrunt-stack/db", predicted.Path("applied", "path").Str(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
