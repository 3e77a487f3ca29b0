package managed_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
)

func TestWithoutDropped(t *testing.T) {
	pod := func(container string) string {
		return "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, " + container + "}]}}"
	}
	misspelt, empty := pod("imgae: a, image: b"), pod("tty: false, args: [], env: null")
	custom := "{apiVersion: example.test/v1, kind: Thing, metadata: {name: a}, size: 1}"
	for name, c := range map[string]struct{ body, deployed, want string }{
		"a deployed misspelling": {misspelt, misspelt, pod("image: b")},
		"a new field":            {misspelt, pod("image: b"), misspelt},
		"empty values":           {empty, empty, empty},
		"a custom resource":      {custom, custom, custom},
	} {
		got := managed.WithoutDropped(kubetest.Parse(t, c.body)[0].Content, kubetest.Parse(t, c.deployed)[0].Content)
		if diff := cmp.Diff(kubetest.Parse(t, c.want)[0].Content, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
