package shop

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
)

// A node stands in for the kubelet and the load balancer, which the test cluster lacks. It runs each Pod's image with Docker, and
// marks the Pod as ready once its probe succeeds.
type node struct {
	cluster kubernetes.Interface

	mu         sync.Mutex
	containers map[types.UID]*container
}

type container struct {
	id, namespace, address string
	// ready is when the probe first succeeded.
	ready time.Time
}

func startNode(t *testing.T, cluster kubernetes.Interface) *node {
	t.Helper()
	n := &node{cluster: cluster, containers: map[types.UID]*container{}}
	var loop sync.WaitGroup
	loop.Go(func() {
		for ctx := t.Context(); ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
			if err := n.sync(ctx); err != nil && ctx.Err() == nil {
				t.Logf("node: %v", err) // like a kubelet, it tries again; a Pod that never starts fails its release
			}
		}
	})
	t.Cleanup(func() {
		loop.Wait()
		if err := n.removeExcept(nil); err != nil {
			t.Error(err)
		}
	})
	return n
}

func (n *node) sync(ctx context.Context) error {
	pods, err := n.cluster.CoreV1().Pods("").List(ctx, meta.ListOptions{LabelSelector: "app=api"})
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	scheduled := map[types.UID]bool{}
	for _, pod := range pods.Items {
		scheduled[pod.UID] = true
		if n.containers[pod.UID] == nil {
			if err := n.start(ctx, &pod); err != nil {
				return err
			}
		}
		if err := n.probe(ctx, &pod); err != nil {
			return err
		}
	}
	return n.removeExcept(scheduled)
}

func (n *node) start(ctx context.Context, pod *core.Pod) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		return err
	}
	spec := pod.Spec.Containers[0]
	args := []string{"run", "--detach", "--network", "host", "--env", "ADDRESS=" + address}
	for _, v := range spec.Env {
		args = append(args, "--env", v.Name+"="+v.Value)
	}
	for _, from := range spec.EnvFrom {
		secret, err := n.cluster.CoreV1().Secrets(pod.Namespace).Get(ctx, from.SecretRef.Name, meta.GetOptions{})
		if err != nil {
			return err
		}
		for name, value := range secret.Data {
			args = append(args, "--env", name+"="+string(value))
		}
	}
	id, err := docker(append(args, spec.Image)...)
	if err == nil {
		n.containers[pod.UID] = &container{id: id, namespace: pod.Namespace, address: address}
	}
	return err
}

func (n *node) probe(ctx context.Context, pod *core.Pod) error {
	c := n.containers[pod.UID]
	if pod.Status.Phase == core.PodRunning {
		return nil
	}
	if _, err := fetch(ctx, "http://"+c.address+pod.Spec.Containers[0].ReadinessProbe.HTTPGet.Path); err != nil {
		return fmt.Errorf("Pod %s is not ready: %w", pod.Name, err)
	}
	c.ready = time.Now()
	pod.Status = core.PodStatus{Phase: core.PodRunning,
		Conditions: []core.PodCondition{{Type: core.PodReady, Status: core.ConditionTrue, LastTransitionTime: meta.Now()}}}
	_, err := n.cluster.CoreV1().Pods(pod.Namespace).UpdateStatus(ctx, pod, meta.UpdateOptions{})
	return err
}

func (n *node) removeExcept(scheduled map[types.UID]bool) error {
	for uid, c := range n.containers {
		if !scheduled[uid] {
			if _, err := docker("rm", "--force", c.id); err != nil {
				return err
			}
			delete(n.containers, uid)
		}
	}
	return nil
}

// loadBalancer returns a URL that leads to the newest ready Pod of a namespace.
func (n *node) loadBalancer(t *testing.T, namespace string) string {
	t.Helper()
	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			n.mu.Lock()
			defer n.mu.Unlock()
			var newest time.Time
			for _, c := range n.containers {
				if c.namespace == namespace && c.ready.After(newest) {
					newest, r.Out.URL.Scheme, r.Out.URL.Host = c.ready, "http", c.address
				}
			}
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	})
	t.Cleanup(server.Close)
	return server.URL
}

func docker(args ...string) (string, error) {
	var stderr strings.Builder
	c := exec.Command("docker", args...)
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("docker %s: %w: %s", args[0], err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
