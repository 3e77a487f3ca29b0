package rollout

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var (
	podType        = schema.GroupVersionResource{Version: "v1", Resource: "pods"}
	eventType      = schema.GroupVersionResource{Version: "v1", Resource: "events"}
	replicaSetType = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "replicasets"}
)

// A server has the requests that this package sends. Tests answer them from recordings of real pods.
type server interface {
	// Get returns nil if the object does not exist.
	Get(ctx context.Context, id manifest.ID) (*unstructured.Unstructured, error)
	list(ctx context.Context, kind schema.GroupVersionResource, namespace string, o metav1.ListOptions) (*unstructured.UnstructuredList, error)
	podLog(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions) ([]byte, error)
	deletePod(ctx context.Context, pod *corev1.Pod, o metav1.DeleteOptions) error
	// Patch applies a JSON Merge Patch.
	Patch(ctx context.Context, id manifest.ID, patch []byte) error
}

type apiServer struct{ *cluster.Cluster }

func (s apiServer) list(ctx context.Context, kind schema.GroupVersionResource, namespace string, o metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	return s.Dynamic.Resource(kind).Namespace(namespace).List(ctx, o)
}

func (s apiServer) podLog(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions) ([]byte, error) {
	config, err := s.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	core, err := coreclient.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	result := core.Pods(pod.Namespace).GetLogs(pod.Name, o).Do(ctx)
	if err := result.Error(); err != nil { // unlike that of Raw, it has the server's message
		return nil, err
	}
	return result.Raw()
}

func (s apiServer) deletePod(ctx context.Context, pod *corev1.Pod, o metav1.DeleteOptions) error {
	return s.Dynamic.Resource(podType).Namespace(pod.Namespace).Delete(ctx, pod.Name, o)
}
