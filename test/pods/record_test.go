package pods

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
)

var recordings = flag.String("record", "", "apply the scenarios with kubectl instead, and write the states of their objects to this directory")

var recordedTypes = []schema.GroupVersionResource{
	appsv1.SchemeGroupVersion.WithResource("deployments"), appsv1.SchemeGroupVersion.WithResource("replicasets"),
	appsv1.SchemeGroupVersion.WithResource("statefulsets"), appsv1.SchemeGroupVersion.WithResource("daemonsets"),
	batchv1.SchemeGroupVersion.WithResource("jobs"), corev1.SchemeGroupVersion.WithResource("pods"),
}

// record writes a line for each state of a scenario's objects: the milliseconds since its last release, the type of the event, and the
// object. The states before that release have the time -1.
func record(n *namespace, name string, s scenario) {
	apply := func(manifests string) {
		n.tool("kubectl", manifests, "apply", "--server-side", "--validate=false", "--filename=-")
	}
	if s.good != "" {
		apply(s.good)
		if !strings.Contains(s.good, onDelete) { // kubectl refuses that strategy, so the step "then" waits
			n.tool("kubectl", s.good, "rollout", "status", "--filename=-")
		}
	}
	if s.bad != "" {
		apply(s.bad)
		time.Sleep(time.Minute) // for its crash loop and its progress deadline
	}
	if s.then != nil {
		s.then(n)
	}
	client, err := dynamic.NewForConfig(n.config)
	check(n.t, err)
	ctx, stop := context.WithCancel(n.t.Context())
	defer stop()
	reached, reach := context.WithCancel(ctx)
	r := &recorder{last: map[string]string{}, until: regexp.MustCompile(s.until), reached: reach}
	var watches sync.WaitGroup
	for _, kind := range recordedTypes {
		objects := client.Resource(kind).Namespace(n.name)
		list, err := objects.List(ctx, metav1.ListOptions{})
		check(n.t, err)
		for _, item := range list.Items {
			r.add(watch.Added, &item)
		}
		events, err := objects.Watch(ctx, metav1.ListOptions{ResourceVersion: list.GetResourceVersion()})
		check(n.t, err)
		watches.Go(func() {
			for event := range events.ResultChan() {
				if object, ok := event.Object.(*unstructured.Unstructured); ok && event.Type != watch.Error {
					r.add(event.Type, object)
				}
			}
		})
	}
	r.begin()
	apply(s.next)
	<-reached.Done()
	time.Sleep(5 * time.Second) // for the controllers to follow
	stop()
	watches.Wait()
	text := bytes.ReplaceAll(r.text.Bytes(), []byte(n.name), []byte("shop"))
	check(n.t, os.WriteFile(filepath.Join(*recordings, name+".states"), text, 0o644))
}

func rolledOut(generation int) string {
	return fmt.Sprintf(`NewReplicaSetAvailable.*"observedGeneration":%d`, generation)
}
func crashedAfter(restarts int) string {
	return fmt.Sprintf(`"restartCount":%d,"started":false`, restarts)
}

type recorder struct {
	mu    sync.Mutex
	start time.Time
	text  bytes.Buffer
	// last has the last line of each object, by its UID.
	last map[string]string
	// reached is called for a state that matches until.
	until   *regexp.Regexp
	reached func()
}

func (r *recorder) begin() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.start = time.Now()
}

func (r *recorder) add(event watch.EventType, object *unstructured.Unstructured) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if object.GetKind() == "ReplicaSet" { // it only links a Deployment with its pods
		delete(object.Object, "spec")
		delete(object.Object, "status")
	}
	trim(object.Object)
	data, _ := json.Marshal(object.Object) // it was decoded from JSON
	line, uid := string(event)+" "+string(data), string(object.GetUID())
	if r.last[uid] == line {
		return
	}
	r.last[uid] = line
	at := int64(-1)
	if !r.start.IsZero() {
		at = time.Since(r.start).Milliseconds()
	}
	fmt.Fprintf(&r.text, "%d %s\n", at, line)
	if r.until.MatchString(line) {
		r.reached()
	}
}

// irrelevant are the fields that only make a recording longer.
var irrelevant = strings.Fields(`allocatedResources blockOwnerDeletion containerID dnsPolicy enableServiceLinks failureThreshold generateName hostIP
	hostIPs image imageID imagePullPolicy lastProbeTime lastTransitionTime managedFields nodeName podIP podIPs preemptionPolicy priority qosClass
	resources resourceVersion revisionHistoryLimit schedulerName securityContext successThreshold terminationGracePeriodSeconds
	terminationMessagePath terminationMessagePolicy tolerations affinity httpGet message startedAt finishedAt`)

func trim(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			trim(item)
		}
	case map[string]any:
		for key, field := range v {
			trim(field)
			if slices.Contains(irrelevant, key) {
				delete(v, key)
			}
		}
	}
}
