package pods

import (
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestImageIsPromotedAndRolledBack(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, p *project) {
		prod := newNamespace(t)
		p.environment("dev", p.namespace, "policy: {rollout: {stableSeconds: 30, restarts: 1}}")
		p.environment("prod", prod, "promotion: {allowedSources: [dev]}, policy: {changesBy: promotion, rollout: {"+generated+"}}")
		release := func(code int, script string) {
			p.deploy(code, web("", "containers: [{name: app, image: '"+publish(t, script)+"'}]"))
		}
		promote := func(code int) {
			p.run(code, "promote", "--from-environment", "dev", "--to-environment", "prod", "--authored", "--converge", "--yes")
		}

		release(0, "echo one > /tmp/index.html; "+serves)
		promote(0)
		release(0, "echo two > /tmp/index.html; "+serves)
		p.wantAnswer("two")
		prod.wantAnswer("one")
		promote(0)
		prod.wantAnswer("two")

		release(1, "sleep 2; exit 1")
		promote(1)
		prod.wantAnswer("two")

		for _, environment := range []string{"dev", "prod"} {
			p.run(0, "rollback", "--environment", environment, "--to", "previous", "--reason", "broken", "--converge", "--yes")
		}
		p.wantAnswer("two")
		prod.wantAnswer("one")
	})
}

func TestNodeHasNoRouteOut(t *testing.T) {
	nodeImage(t)
	interfaces, err := net.Interfaces()
	check(t, err)
	for _, device := range interfaces {
		isOurs := device.Name == "lo" || device.Name == "cni0" || strings.HasPrefix(device.Name, "veth")
		if !isOurs && device.Flags&net.FlagUp != 0 {
			t.Errorf("the node has the interface %s", device.Name)
		}
	}
}

// publish serves an image that runs a shell script from a registry on loopback, and returns its reference.
func publish(t *testing.T, script string) string {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	base, err := tarball.ImageFromPath(nodeImage(t), nil)
	check(t, err)
	image, err := mutate.Config(base, v1.Config{Cmd: []string{"/bin/sh", "-c", script}})
	check(t, err)
	tag, err := name.NewTag(server.Listener.Addr().String() + "/app:1")
	check(t, err)
	check(t, remote.Write(tag, image))
	return tag.String()
}

// wantAnswer asks the only pod of the namespace by HTTP. It does not wait, because a deployed release must be running.
func (n *namespace) wantAnswer(want string) {
	n.t.Helper()
	pods, err := n.core.Pods(n.name).List(n.t.Context(), metav1.ListOptions{})
	check(n.t, err)
	direct := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	var got strings.Builder
	for _, pod := range pods.Items {
		if pod.DeletionTimestamp != nil {
			continue
		}
		response, err := direct.Get("http://" + pod.Status.PodIP)
		check(n.t, err)
		_, err = io.Copy(&got, response.Body)
		check(n.t, err)
		check(n.t, response.Body.Close())
	}
	if got.String() != want+"\n" {
		n.t.Errorf("want the answer %q, got %q", want, &got)
	}
}
