package imagecheck_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/imagecheck"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// release returns a release that has a Pod for each image. Its entry sets the image worker.
func release(t *testing.T, entry, images string) imagecheck.Release {
	t.Helper()
	var text []byte
	for i, image := range strings.Fields(images) {
		text = fmt.Appendf(text, "---\n{apiVersion: v1, kind: Pod, metadata: {name: p%d}, spec: {containers: [{name: a, image: '%s'}]}}\n", i, image)
	}
	objects, err := manifest.Read(map[string][]byte{"pods.yaml": text})
	if err != nil {
		t.Fatal(err)
	}
	return imagecheck.Release{Objects: objects, Images: []imagecheck.Image{{Entry: entry, Matches: func(image string) bool { return image == "worker" }}}}
}

func TestIsPrecedent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		entry, other, next string
		want               bool
	}{
		"it has no effect there either": {"worker", "db:1", "mirror/db:1", true},
		"an older release":              {"worker", "db:2@sha256:ab worker", "db:1", true},
		"its image is renamed":          {"worker", "db:1 worker", "db:1 renamed", false},
		"in a registry with a port":     {"worker", "host:5000/db worker", "host:5000/renamed", false},
		"the other has no such entry":   {"web", "db:1", "db:1", false},
	} {
		if got := release(t, c.entry, c.other).IsPrecedent(release(t, "worker", c.next), "worker"); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

func TestCheck(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		entry, previous, next string
		hasPrecedent          bool
		want                  string
	}{
		"its container runs another image": {"worker", "db worker", "db renamed", true, "Pod p1 would run another"},
		"its container is removed":         {"worker", "db worker", "db", false, ""},
		"it was missing before":            {"worker", "db", "db", false, ""},
		"a new entry":                      {"web", "db", "db", false, "it is missing"},
		"a new entry with a precedent":     {"web", "db", "db", true, ""},
	} {
		next := release(t, "worker", c.next)
		next.Images[0].Missing, next.Images[0].Problem = true, "it is missing"
		err := next.Check(release(t, c.entry, c.previous), func(string) (bool, error) { return c.hasPrecedent, nil })
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: want the error %q, got %v", name, c.want, err)
		}
	}
}
