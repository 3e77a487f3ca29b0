package helm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// kubeconfigFor serves an in-memory cluster as the context test, with the further requests that Helm's library sends.
func kubeconfigFor(t *testing.T, s *kubetest.Server) string {
	t.Helper()
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := protobufToJSON(r); err != nil {
			t.Error(err)
		}
		switch query := r.URL.Query(); {
		case r.URL.Path == "/version":
			_, _ = io.WriteString(w, `{"major": "1", "minor": "33", "gitVersion": "v1.33.0"}`)
		case r.URL.Path == "/openapi/v2": // an empty document, which has no schemas
		case query.Has("sendInitialEvents"): // the client then lists instead
			w.WriteHeader(http.StatusBadRequest)
		case query.Has("watch"): // nothing changes by itself
			w.Header().Set("Content-Type", "application/json")
			_ = http.NewResponseController(w).Flush()
			select {
			case <-r.Context().Done():
			case <-t.Context().Done():
			}
		case r.Method == http.MethodPut: // only Helm's records are updated in this way
			s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodDelete, r.URL.Path, nil))
			s.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path.Dir(r.URL.Path), r.Body))
		default:
			s.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(front.Close)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, os.WriteFile(file, fmt.Appendf(nil, "apiVersion: v1\nkind: Config\nclusters: [{name: test, cluster: {server: %q}}]\n"+
		"contexts: [{name: test, context: {cluster: test}}]\n", front.URL), 0o600))
	return file
}

// protobufToJSON converts the body that a typed client has sent.
func protobufToJSON(r *http.Request) error {
	if r.Header.Get("Content-Type") != runtime.ContentTypeProtobuf {
		return nil
	}
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	decoded, kind, err := scheme.Codecs.UniversalDeserializer().Decode(data, nil, nil)
	if err != nil {
		return err
	}
	decoded.GetObjectKind().SetGroupVersionKind(*kind)
	if secret, ok := decoded.(*corev1.Secret); ok { // Helm names the namespace of a record only in the path
		secret.Namespace = strings.Split(r.URL.Path, "/")[4]
	}
	data, err = json.Marshal(decoded)
	r.Body = io.NopCloser(bytes.NewReader(data))
	return err
}
