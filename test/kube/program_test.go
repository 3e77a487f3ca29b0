package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// asProgram makes the test's own binary be gitopsctr, as does the argument by which that starts itself to render a chart.
const asProgram = "GITOPSCTR_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	gittest.InstallShortcut()
	if os.Getenv(asProgram) == "1" || len(os.Args) == 2 && os.Args[1] == manifests.RenderArgument {
		hosttest.RunUnitsConcurrently()
		os.Exit(app.Main())
	}
	os.Exit(m.Run())
}

// TestExample delivers the example to the cluster, with an image that is there: building one is another test's subject.
func TestExample(t *testing.T) {
	c := newCluster(t)
	clone, remote := filepath.Join(t.TempDir(), "shop"), gittest.Bare(t)
	check(t, os.CopyFS(clone, os.DirFS("testdata/image-and-chart")))
	run := (&repository{cluster: c, dir: clone, ownProcess: true}).run
	gittest.Clone(t, clone, remote)
	run(0, "validate")

	unit := filepath.Join(clone, "deployment/environments/dev/units/shop.yaml")
	text, err := os.ReadFile(unit)
	check(t, err)
	head, rest, _ := strings.Cut(string(text), "      image:\n")
	_, rest, _ = strings.Cut(rest, "pointer: /images/web/uri\n")
	rest = strings.ReplaceAll(rest, "waitForWorkloads: true", "waitForWorkloads: false")
	rest = strings.ReplaceAll(rest, "kubeContext: dev", "kubeContext: admin")
	rest = strings.ReplaceAll(rest, "namespace: shop", "namespace: "+c.namespace)
	head = strings.ReplaceAll(head, "namespace: shop", "namespace: "+c.namespace)
	check(t, os.WriteFile(unit, []byte(head+"      image: registry.example.com/acme/shop:1\n"+rest), 0o644))
	check(t, os.Remove(filepath.Join(clone, "deployment/environments/dev/units/images.yaml")))
	push := func(message string) {
		t.Helper()
		gittest.CommitAndPush(t, clone, message)
	}
	push("A shop")
	if out := run(0, "plan", "--environment", "dev", "--source-revision", "HEAD"); !strings.Contains(out, "image: registry.example.com/acme/shop:1") {
		t.Errorf("want the plan to show the Deployment, got:\n%s", out)
	}
	converge := []string{"converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes"}
	run(0, converge...)
	if got := c.get(deployments, "shop").GetName(); got != "shop" {
		t.Errorf("got %s", got)
	}
	if out := run(0, append(converge, "--verbose")...); !strings.Contains(out, "nothing to do") {
		t.Errorf("want nothing to do the second time, got:\n%s", out)
	}
	run(0, "verify", "--environment", "dev")
	check(t, c.client.Resource(deployments).Namespace(c.namespace).Delete(t.Context(), "shop", metav1.DeleteOptions{}))
	if out := run(1, "verify", "--environment", "dev"); !strings.Contains(out, "# Deployment "+c.namespace+"/shop: create") {
		t.Errorf("want the drift shown, got:\n%s", out)
	}
	run(0, "reconcile", "--environment", "dev", "--unit", "shop", "--reapply", "--yes")
	run(0, "verify", "--environment", "dev")
}
