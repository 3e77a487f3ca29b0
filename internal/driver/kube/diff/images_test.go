package diff

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestImagesOfAnAdoption(t *testing.T) {
	const built = "example.test/web@sha256:1"
	pod := func(web, proxy string) *unstructured.Unstructured {
		text := "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: web, " + web + "}, {name: proxy, " + proxy + "}]}"
		objects, err := manifest.Read(map[string][]byte{"pod.yaml": []byte(text)})
		if err != nil {
			t.Fatal(err)
		}
		return objects[0].Content
	}
	const latest, pinned, proxy = "image: web, imagePullPolicy: Always", "image: '" + built + "', imagePullPolicy: IfNotPresent", "image: 'proxy:1'"
	type result struct {
		Differences int
		Replaced    []string
	}
	for name, c := range map[string]struct {
		before, after *unstructured.Unstructured
		policy        bool
		want          result
	}{
		"an Artifact":             {pod(latest, proxy), pod(pinned, proxy), true, result{0, []string{"web"}}},
		"without the policy":      {pod("image: web", proxy), pod("image: '"+built+"'", proxy), false, result{}},
		"the image runs already":  {pod(pinned, proxy), pod(pinned, proxy), true, result{}},
		"another image too":       {pod(latest, proxy), pod(pinned, "image: 'proxy:2'"), true, result{1, []string{"web"}}},
		"only the pull policy":    {pod(latest, proxy), pod("image: web, imagePullPolicy: IfNotPresent", proxy), true, result{1, nil}},
		"two images of Artifacts": {pod(latest, proxy), pod(pinned, "image: '"+built+"'"), true, result{0, []string{"web", "proxy:1"}}},
	} {
		u := driver.Unit{Existing: &driver.Existing{Images: []string{built}}, ReviewsAdoption: c.policy}
		changes := []Change{Between(manifest.IDOf(c.before), c.before, c.after)}
		p, err := Comparison{Unexpected: Unexpected(changes, u), Images: ImageChanges(changes, u)}.AddTo(driver.Proposal{}, driver.Adoption{})
		if err != nil {
			t.Fatal(err)
		}
		got := result{Differences: len(p.Adoption.Differences)}
		for _, image := range p.Adoption.Images {
			got.Replaced = append(got.Replaced, image.Running)
		}
		if difference := cmp.Diff(c.want, got); difference != "" {
			t.Errorf("%s (-want +got):\n%s", name, difference)
		}
	}
}
