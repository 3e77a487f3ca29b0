package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// clusterAnswering returns a Cluster whose server has a JSON answer for some paths, and forbids those whose answer is empty.
func clusterAnswering(t *testing.T, answers map[string]string) *Cluster {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		answer, found := answers[r.URL.Path]
		switch {
		case !found:
			w.WriteHeader(http.StatusNotFound)
		case answer == "":
			w.WriteHeader(http.StatusForbidden)
		}
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(server.Close)
	c, err := open(&rest.Config{Host: server.URL}, "test", "default")
	check(t, err)
	return c
}

var widgetDefinition = manifest.ID{APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition", Name: "widgets.example.test"}

// clusterWithWidgets returns a Cluster that lists the type Widget. It has its definition with a condition, unless that is "".
func clusterWithWidgets(t *testing.T, condition string) *Cluster {
	t.Helper()
	group := func(name string) string {
		return fmt.Sprintf(`{"name": %[1]q, "versions": [{"groupVersion": "%[1]s/v1", "version": "v1"}]}`, name)
	}
	resources := func(name, kind string) string {
		return fmt.Sprintf(`{"kind": "APIResourceList", "resources": [{"name": %q, "kind": %q}]}`, name, kind)
	}
	answers := map[string]string{
		"/api":                          `{"versions": ["v1"]}`,
		"/api/v1":                       resources("namespaces", "Namespace"),
		"/apis":                         `{"groups": [` + group("apiextensions.k8s.io") + ", " + group("example.test") + "]}",
		"/apis/apiextensions.k8s.io/v1": resources("customresourcedefinitions", widgetDefinition.Kind),
		"/apis/example.test/v1":         resources("widgets", "Widget"),
	}
	if condition != "" {
		answers["/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"+widgetDefinition.Name] = `{
			"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "widgets.example.test"},
			"spec": {"group": "example.test", "names": {"kind": "Widget"}, "versions": [{"name": "v1", "served": true}]},
			"status": {"conditions": [` + condition + "]}}"
	}
	return clusterAnswering(t, answers)
}

func TestAwaitTypeSaysWhyATypeIsNotServed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ condition, failure string }{
		"established": {condition: `{"type": "Established", "status": "True"}`},
		"missing":     {failure: "to be served: not within 0s: it does not exist"},
		"installing":  {`{"type": "Established", "status": "False", "reason": "Installing"}`, "to be served: not within 0s: Install in progress"},
		"rejected":    {`{"type": "NamesAccepted", "status": "False", "message": "the name is in use"}`, "to be served: it has failed: the name is in use"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // in case it ignores its own timeout
			defer cancel()
			err := clusterWithWidgets(t, test.condition).AwaitType(ctx, widgetDefinition, 0)
			if (err != nil) != (test.failure != "") || !strings.HasSuffix(fmt.Sprint(err), test.failure) {
				t.Errorf("want the error %q, got %v", test.failure, err)
			}
		})
	}
}

func TestCancelledAwaitTypeReportsTheCause(t *testing.T) {
	t.Parallel()
	interrupted := errors.New("interrupted")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(interrupted)
	err := clusterWithWidgets(t, "").AwaitType(ctx, widgetDefinition, 0)
	if !errors.Is(err, interrupted) || !strings.HasSuffix(err.Error(), "to be served: interrupted") {
		t.Errorf("want only the cause of the cancellation, got %v", err)
	}
}
