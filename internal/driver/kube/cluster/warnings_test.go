package cluster_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestWarningsAreThoseOfAcceptedWrites(t *testing.T) {
	t.Parallel()
	server := kubetest.New(t)
	server.Fail("apply ConfigMap shop/refused", kubetest.ErrInvalid)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Warning", `299 - "it is \"deprecated\""`)
		server.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	kubeconfig := fmt.Sprintf("apiVersion: v1\nkind: Config\nclusters: [{name: test, cluster: {server: %q}}]\ncontexts: [{name: test, context: {cluster: test}}]", front.URL)
	if err := os.WriteFile(file, []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := (&cluster.Connector{Env: []string{"KUBECONFIG=" + file}}).Connect("test", "")
	if err != nil {
		t.Fatal(err)
	}
	apply := func(ctx context.Context, name string) {
		o := kubetest.Parse(t, "{apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop, name: "+name+"}}")[0]
		if _, err := c.Apply(ctx, o.Body(), metav1.ApplyOptions{FieldManager: "test"}); (err != nil) != (name == "refused") {
			t.Fatalf("%s: %v", name, err)
		}
	}
	wantWarnings := func(want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, c.NewWarnings()); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}

	if _, err := c.Identify(t.Context()); err != nil {
		t.Fatal(err)
	}
	apply(t.Context(), "refused")
	apply(cluster.IgnoreWarnings(t.Context()), "elsewhere")
	wantWarnings()

	for _, name := range []string{"b", "a", "b"} {
		apply(t.Context(), name)
	}
	wantWarnings(`the server warns about ConfigMap shop/a, ConfigMap shop/b: it is "deprecated"`)
	apply(t.Context(), "c")
	wantWarnings()
}
