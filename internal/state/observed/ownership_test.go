package observed_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestStackListsItsUnitOnce(t *testing.T) {
	t.Parallel()
	const binding = "{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, name: api, uid: u-api}"
	check := func(bindings string) error {
		spec, err := document.Decode("spec.yaml", []byte("activeProjection: {units: {"+bindings+"}}"))
		if err != nil {
			t.Fatal(err)
		}
		v := scan(tree{"units/shop/api.yaml": unit("api", "shop", "")}, tree{})
		v.Stacks["shop"] = &observed.Root{Name: "shop", Path: "stacks/shop.yaml",
			Root: resource.Root{Kind: "Stack", Metadata: resource.Metadata{Name: "shop", UID: "s-shop"}, Spec: spec}}
		return v.CheckAddress(v.Unit("shop/api"))
	}
	const want = "stacks/shop.yaml: /spec/activeProjection/units: binds units/shop/api.yaml twice"
	if err := check("twin: " + binding + ", api: " + binding); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("twice: want the error %q, got %v", want, err)
	}
	if err := check("api: " + binding); err != nil {
		t.Errorf("once: %v", err)
	}
}
