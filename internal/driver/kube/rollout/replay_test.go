package rollout

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A replay is a server that answers from a recording of test/pods, by the clock of a synctest bubble. The last states stay.
type replay struct {
	// mu guards states against Patch.
	mu     sync.Mutex
	states []state
	// zero is the time at which the recording began.
	zero time.Time
	// fails has the errors of requests, by resource, or by "log", "delete", "patch" or a kind.
	fails map[string]error
	// log replaces the log of all containers, if it is set.
	log       string
	deletions []metav1.DeleteOptions
}

type state struct {
	at      time.Duration // negative before the release
	deleted bool
	object  *unstructured.Unstructured
}

// newReplay returns a replay at the moment when the release has written its last workload.
func newReplay(t *testing.T, name string) *replay {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".states")
	if err != nil {
		t.Fatal(err)
	}
	r := &replay{fails: map[string]error{}}
	generations := map[manifest.ID]int64{}
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(line, " ", 3)
		milliseconds, err := strconv.Atoi(fields[0])
		s := state{at: time.Duration(milliseconds) * time.Millisecond, deleted: fields[1] == "DELETED", object: &unstructured.Unstructured{}}
		if err := errors.Join(err, s.object.UnmarshalJSON([]byte(fields[2]))); err != nil {
			t.Fatal(err)
		}
		s.object.SetResourceVersion(strconv.Itoa(len(r.states)))
		r.states = append(r.states, s)
		if id := manifest.IDOf(s.object); isDeclared(s.object) && generations[id] != s.object.GetGeneration() {
			generations[id] = s.object.GetGeneration()
			r.zero = time.Now().Add(-s.at)
		}
	}
	return r
}

func isDeclared(object *unstructured.Unstructured) bool { return len(object.GetOwnerReferences()) == 0 }

// objectsAt returns the objects that exist at a time of the recording and match a filter, sorted by address.
func (r *replay) objectsAt(at time.Duration, matches func(*unstructured.Unstructured) bool) (objects []*unstructured.Unstructured) {
	r.mu.Lock()
	defer r.mu.Unlock()
	latest := map[string]state{}
	for _, s := range r.states {
		if s.at <= at {
			latest[s.object.GetKind()+" "+s.object.GetName()] = s
		}
	}
	for _, address := range slices.Sorted(maps.Keys(latest)) {
		if s := latest[address]; !s.deleted && matches(s.object) {
			objects = append(objects, s.object)
		}
	}
	return objects
}

func (r *replay) objects(matches func(*unstructured.Unstructured) bool) []*unstructured.Unstructured {
	return r.objectsAt(time.Since(r.zero), matches)
}

func (r *replay) Get(_ context.Context, id manifest.ID) (*unstructured.Unstructured, error) {
	found := r.objects(func(o *unstructured.Unstructured) bool { return manifest.IDOf(o) == id })
	if err := r.fails[id.Kind]; err != nil || len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}

func (r *replay) list(_ context.Context, kind schema.GroupVersionResource, _ string, o metav1.ListOptions) (*unstructured.UnstructuredList, error) {
	selector, err := labels.Parse(o.LabelSelector)
	if err := errors.Join(err, r.fails[kind.Resource]); err != nil {
		return nil, err
	}
	list := &unstructured.UnstructuredList{}
	for _, object := range r.objects(func(o *unstructured.Unstructured) bool { return strings.EqualFold(o.GetKind()+"s", kind.Resource) }) {
		if selector.Matches(labels.Set(object.GetLabels())) {
			list.Items = append(list.Items, *object)
		}
	}
	return list, nil
}

// podLog returns a line that names the requested run of a container. A status may lag, so a waiting container has started again, and has
// printed nothing yet.
func (r *replay) podLog(_ context.Context, pod *corev1.Pod, o *corev1.PodLogOptions) ([]byte, error) {
	if r.log != "" {
		return []byte(r.log), nil
	}
	c := lists.Find(containersOf(pod), func(c container) bool { return c.Name == o.Container })
	run := c.RestartCount + 1
	switch waits := c.State.Waiting != nil; {
	case waits && !o.Previous:
		return nil, r.fails["log"]
	case !waits && o.Previous:
		run--
	}
	return fmt.Appendf(nil, "output of %s in run %d, %d lines\n", o.Container, run, *o.TailLines), r.fails["log"]
}

func (r *replay) deletePod(_ context.Context, _ *corev1.Pod, o metav1.DeleteOptions) error {
	r.deletions = append(r.deletions, o)
	return r.fails["delete"]
}

// Patch adds the patched state, which the controller observes a second later. It merges only the fields of spec.updateStrategy.
func (r *replay) Patch(ctx context.Context, id manifest.ID, patch []byte) error {
	var fields map[string]any
	live, err := r.Get(ctx, id)
	if err := errors.Join(err, json.Unmarshal(patch, &fields), r.fails["patch"]); err != nil {
		return err
	}
	if manifest.ValueAt(fields, "/metadata/resourceVersion") != live.GetResourceVersion() {
		return errors.New("the patch has no precondition")
	}
	strategyOf := func(object map[string]any) map[string]any {
		strategy, _ := manifest.ValueAt(object, "/spec/updateStrategy").(map[string]any)
		return strategy
	}
	patched := live.DeepCopy()
	maps.Copy(strategyOf(patched.Object), strategyOf(fields))
	patched.SetGeneration(live.GetGeneration() + 1)
	observed := patched.DeepCopy()
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Since(r.zero)
	r.states = append(r.states, state{at: now, object: patched}, state{at: now + time.Second, object: observed})
	return unstructured.SetNestedField(observed.Object, observed.GetGeneration(), "status", "observedGeneration")
}

// driverWait stands in for a driver's wait. It fails when Helm's would: for a failed workload, and for a StatefulSet with a crash loop.
func (r *replay) driverWait(ctx context.Context, left time.Duration) error {
	skipped := r.objects(IsOnDelete)
	isAwaitedStatefulSet := func(owner *metav1.OwnerReference) bool {
		return owner.Kind == "StatefulSet" && !slices.ContainsFunc(skipped, func(o *unstructured.Unstructured) bool { return o.GetUID() == owner.UID })
	}
	for deadline := time.Now().Add(left); time.Now().Before(deadline) && ctx.Err() == nil; time.Sleep(499 * time.Millisecond) {
		failed := r.objects(func(o *unstructured.Unstructured) bool {
			counts := isDeclared(o) || isAwaitedStatefulSet(metav1.GetControllerOf(o))
			return counts && HasStatus(o, status.FailedStatus)
		})
		if len(failed) > 0 {
			return errors.New("the driver gave up")
		}
		if len(r.objects(func(o *unstructured.Unstructured) bool { return isDeclared(o) && !IsOnDelete(o) && !isDone(o) })) == 0 {
			return nil
		}
	}
	return errors.New("the time is over")
}
