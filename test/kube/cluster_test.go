// Package kube drives KubernetesManifests Units against a real API server and controller manager, which hack/suites/kube.sh starts.
// There are no nodes; runNode sets the status of pods.
package kube

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

var (
	configMaps  = schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}
	deployments = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}
	namespaces  = schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}
)

// A cluster is the API server with a namespace of the test's own, and a driver for it.
type cluster struct {
	t          testing.TB
	kubeconfig string
	namespace  string
	config     *rest.Config
	client     dynamic.Interface
	driver     *manifests.Driver
	options    manifests.Options
	log        *transcript
}

func newCluster(t *testing.T, change ...func(*manifests.Options)) *cluster {
	t.Helper()
	t.Parallel()
	return connect(t, change...)
}

func connect(t testing.TB, change ...func(*manifests.Options)) *cluster {
	t.Helper()
	kubeconfig := hosttest.Kubeconfig(t)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	check(t, err)
	config.QPS = -1
	client, err := dynamic.NewForConfig(config)
	check(t, err)
	c := &cluster{t: t, kubeconfig: kubeconfig, config: config, client: client, log: &transcript{}}
	program, err := os.Executable()
	check(t, err)
	c.options = manifests.Options{Program: program, Env: []string{"KUBECONFIG=" + kubeconfig}, Mask: driver.NewMasker()}
	for _, f := range change {
		f(&c.options)
	}
	c.driver = manifests.New(c.options)
	made, err := client.Resource(namespaces).Create(t.Context(), object("{apiVersion: v1, kind: Namespace, metadata: {generateName: test-}}"), metav1.CreateOptions{})
	check(t, err)
	c.namespace = made.GetName()
	return c
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A transcript is what a driver says, from several goroutines.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *transcript) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *transcript) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func node(text string) *document.Node {
	n, err := document.Decode("object.yaml", []byte(text))
	if err != nil {
		panic(err)
	}
	return n
}

func object(text string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	if err := u.UnmarshalJSON(document.CanonicalJSON(node(text))); err != nil {
		panic(err)
	}
	return u
}

// unit is a Unit of plain manifests, rendered as an apply does it; NS in their text is the test's namespace. previous is the result of its
// last Receipt.
func (c *cluster) unit(text, delivery string, previous *document.Node) driver.Unit {
	c.t.Helper()
	source := c.t.TempDir()
	check(c.t, os.WriteFile(filepath.Join(source, "all.yaml"), []byte(c.fill(text)), 0o644))
	return c.renderedUnit(source, "{type: plain, paths: null, allowSecrets: true}", delivery, previous)
}

// renderedUnit is unit for the files of a directory.
func (c *cluster) renderedUnit(source, materialize, delivery string, previous *document.Node) driver.Unit {
	c.t.Helper()
	spec, err := document.Decode("spec.yaml", []byte(c.fill("source: {path: .}\nmaterialize: "+materialize+"\ndelivery: "+delivery+"\n")))
	check(c.t, err)
	payload, err := c.driver.Materialize(c.t.Context(), driver.Rendering{Spec: spec, SourceDir: source, TempDir: c.t.TempDir(), Log: io.Discard})
	check(c.t, err)
	var files []resource.InputFile
	for name, data := range payload.Files {
		files = append(files, resource.InputFile{Path: name, Mode: "100644", SHA256: document.SHA256Hex(data)})
	}
	spec = spec.With("materialization", document.NewMap(
		document.NewField("digest", document.NewString(resource.MaterializationDigest(files))),
		document.NewField("mediaType", document.NewString(payload.MediaType)),
		document.NewField("metadata", payload.Metadata)))
	return drivertest.Unit(driver.Unit{
		Environment: c.namespace, QualifiedName: "web", Kind: manifests.Kind, Spec: spec, Payload: payload.Files, Previous: driver.Previous{Result: previous},
		DesiredRevision: strings.Repeat("a", 40), TempDir: c.t.TempDir(), Log: c.log,
	})
}

// reconcile delivers a Unit and returns the result for the next one.
func (c *cluster) reconcile(u driver.Unit) *document.Node {
	c.t.Helper()
	result, err := c.driver.Reconcile(c.t.Context(), u)
	check(c.t, err)
	return result.Result
}

func (c *cluster) resource(kind schema.GroupVersionResource) dynamic.ResourceInterface {
	return c.client.Resource(kind).Namespace(c.namespace)
}

func (c *cluster) get(kind schema.GroupVersionResource, name string) *unstructured.Unstructured {
	c.t.Helper()
	found, err := c.resource(kind).Get(c.t.Context(), name, metav1.GetOptions{})
	check(c.t, err)
	return found
}

func (c *cluster) value(name, key string) string {
	c.t.Helper()
	text, _, err := unstructured.NestedString(c.get(configMaps, name).Object, "data", key)
	check(c.t, err)
	return text
}

// eventually waits for what another goroutine does.
func eventually(t testing.TB, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if done() {
			return
		}
	}
	t.Fatalf("it never came: %s", what)
}
