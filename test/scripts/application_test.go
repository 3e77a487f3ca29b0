//go:build !light

package scripts

import (
	"os"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestApplicationTutorial follows docs/tutorial-application.md with Docker, Helm and a real API server.
func TestApplicationTutorial(t *testing.T) {
	hosttest.Full(t)
	t.Parallel()
	kubeconfig := hosttest.Kubeconfig(t)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	client := coreclient.NewForConfigOrDie(config)
	markPodsReady(t, client.Pods("store-dev"))
	markPodsReady(t, client.Pods("store-prod"))

	params := scriptParams(t)
	params.Dir, params.Files = "", []string{applicationTutorial}
	setup := params.Setup
	params.Setup = func(env *testscript.Env) error {
		env.Vars = append(env.Vars, "KUBECONFIG="+kubeconfig, "CONTEXT=admin", "DOCKER_HOST="+os.Getenv("DOCKER_HOST"))
		return setup(env)
	}
	testscript.Run(t, params)
}

// markPodsReady stands in for the kubelet, which the test cluster lacks, until the test ends.
func markPodsReady(t *testing.T, pods coreclient.PodInterface) {
	t.Helper()
	const ready = `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}`
	events, err := pods.Watch(t.Context(), meta.ListOptions{ResourceVersion: "0"})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for event := range events.ResultChan() {
			pod, isPod := event.Object.(*core.Pod)
			if !isPod || event.Type != watch.Added {
				continue
			}
			_, err := pods.Patch(t.Context(), pod.Name, types.MergePatchType, []byte(ready), meta.PatchOptions{}, "status")
			if err != nil && !apierrors.IsNotFound(err) && t.Context().Err() == nil {
				t.Error(err)
			}
		}
	})
	t.Cleanup(running.Wait)
}
