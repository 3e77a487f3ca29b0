package stacks

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestTextOfAStringThatDiffers(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ key, dev, prod, want string }{
		{"namespace", "shop", "shop", "shop"},
		{"namespace", "dev", "dev", "dev"},
		{"namespace", "shop-dev", "shop-prod", "shop-${{ environment }}"},
		{"path", "devices/dev", "devices/prod", "devices/${{ environment }}"},
		{"kubeContext", "lab", "live", "${{ parameters.kube-context }}"},
		{"kubeContext", "dev", "live", "${{ parameters.kube-context }}"},
		{"repository", "a.test/x/api", "b.test/api", "${{ parameters.registry }}/api"},
		{"valuesFiles", "dev.yaml", "production.yaml", "${{ parameters.api-values-files }}"},
		{"path", "$dev", "$prod", "${{ parameters.api-path }}"},
		{"path", "${{ a }}", "${{ a }}", "$${{ a }}"},
	} {
		maker := &templater{name: "api", parameters: document.NewList(), values: map[string][]variant{}}
		got := maker.text(tc.key, []variant{{"dev", document.NewString(tc.dev)}, {"prod", document.NewString(tc.prod)}})
		if got != tc.want {
			t.Errorf("%s and %s: want %s, got %s", tc.dev, tc.prod, tc.want, got)
		}
		for _, p := range maker.parameters.Items() {
			if p.Has("default") {
				t.Errorf("%s and %s: the parameter has a default", tc.dev, tc.prod)
			}
		}
	}
}
