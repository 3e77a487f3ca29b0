package kubetest

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/managedfields/managedfieldstest"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// execute answers a client's request. The caller holds the lock.
func (s *Server) execute(r request) (any, error) {
	live := s.objects[r.id.Key()]
	switch {
	case r.verb == "list":
		return s.list(r)
	case live == nil && r.verb != "apply" && r.verb != "create":
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: r.id.Kind}, r.id.Name)
	case r.verb == "get":
		return live.DeepCopy(), nil
	case r.verb == "delete":
		return live.DeepCopy(), s.delete(r, live)
	}
	stored, err := s.store(r)
	if err == nil && !r.dryRun {
		s.writes = append(s.writes, r.String())
	}
	return stored, err
}

func (s *Server) list(r request) (any, error) {
	selector, err := labels.Parse(r.selector)
	if err != nil {
		return nil, err
	}
	items := []any{}
	for key, o := range s.objects {
		inScope := key.GroupKind == r.id.Key().GroupKind && (r.id.Namespace == "" || key.Namespace == r.id.Namespace)
		if inScope && selector.Matches(labels.Set(o.GetLabels())) {
			items = append(items, o.DeepCopy())
		}
	}
	return map[string]any{"apiVersion": r.id.APIVersion, "kind": r.id.Kind + "List", "metadata": map[string]any{"resourceVersion": strconv.Itoa(s.version)},
		"items": items}, nil
}

func (s *Server) delete(r request, live *unstructured.Unstructured) error {
	options := objectOf(r.body)
	if uid := manifest.String(options, "preconditions", "uid"); uid != "" && uid != string(live.GetUID()) {
		return conflict(r.id)
	}
	if manifest.String(options, "propagationPolicy") == string(metav1.DeletePropagationOrphan) {
		r.verb = "orphan"
	}
	s.writes = append(s.writes, r.String())
	s.remove(live)
	return nil
}

// remove deletes an object with its contents, or marks it as terminating if it has finalizers.
func (s *Server) remove(live *unstructured.Unstructured) {
	if len(live.GetFinalizers()) > 0 {
		live.SetDeletionTimestamp(new(metav1.Now()))
		return
	}
	delete(s.objects, manifest.IDOf(live).Key())
	maps.DeleteFunc(s.objects, func(key manifest.Key, _ *unstructured.Unstructured) bool { return manifest.Contains(live, key) })
}

// store executes an apply, a creation or a patch, and returns a copy of the result.
func (s *Server) store(r request) (*unstructured.Unstructured, error) {
	live := s.objects[r.id.Key()]
	if err := s.checkPreconditions(r, live); err != nil {
		return nil, err
	}
	next, err := merge(r, live)
	if err != nil {
		return nil, err
	}
	if live == nil {
		next.SetUID(types.UID(fmt.Sprintf("%s-%d", s.http.Listener.Addr(), s.version)))
	}
	if r.id.IsCRD() {
		next.Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Established", "status": "True"}}}
	}
	if !r.dryRun {
		s.version++
		next.SetResourceVersion(strconv.Itoa(s.version))
		s.objects[r.id.Key()] = next
	}
	return next.DeepCopy(), nil
}

func (s *Server) checkPreconditions(r request, live *unstructured.Unstructured) error {
	namespace := manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: r.id.Namespace}
	version := objectOf(r.body).GetResourceVersion()
	switch {
	case r.id.Namespace != "" && s.objects[namespace.Key()] == nil:
		return apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, r.id.Namespace)
	case live != nil && r.verb == "create":
		return apierrors.NewAlreadyExists(schema.GroupResource{Resource: r.id.Kind}, r.id.Name)
	case live != nil && version != "" && version != live.GetResourceVersion():
		return conflict(r.id)
	}
	return nil
}

// merge returns the object after a write, with the real server's code for field ownership. live may be nil.
func merge(r request, live *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	before := live.DeepCopy()
	if before == nil {
		before = &unstructured.Unstructured{}
	}
	before.SetGroupVersionKind(r.id.GVK())
	owners := managedfieldstest.NewFakeFieldManager(managedfields.NewDeducedTypeConverter(), r.id.GVK())
	var result runtime.Object
	var err error
	if r.verb == "apply" {
		result, err = owners.Apply(before, objectOf(r.body), r.manager, r.force)
	} else {
		after := before.DeepCopy()
		mergePatch(after.Object, r.body)
		replaceFields(after.Object, r.operations)
		result, err = owners.Update(before, after, r.manager)
	}
	next, _ := result.(*unstructured.Unstructured)
	if err != nil {
		return nil, err
	}
	return next, ownOnlyLeaves(next)
}

// ownOnlyLeaves removes the maps from the fields that managers own. Without a schema, a manager would own each map around its fields.
func ownOnlyLeaves(o *unstructured.Unstructured) error {
	entries := o.GetManagedFields()
	for _, entry := range entries {
		leaves, err := managed.FieldsOf(entry).Leaves().ToJSON()
		if err != nil {
			return err
		}
		if err := entry.FieldsV1.UnmarshalJSON(leaves); err != nil {
			return err
		}
	}
	o.SetManagedFields(entries)
	return nil
}

// mergePatch applies a JSON Merge Patch.
func mergePatch(object, patch map[string]any) {
	for name, value := range patch {
		inner, isMap := object[name].(map[string]any)
		switch changes, merges := value.(map[string]any); {
		case value == nil:
			delete(object, name)
		case isMap && merges:
			mergePatch(inner, changes)
		default:
			object[name] = value
		}
	}
}

// replaceFields applies those operations of a JSON Patch that add or remove a top-level field.
func replaceFields(object map[string]any, operations []map[string]any) {
	for _, o := range operations {
		switch name := strings.TrimPrefix(fmt.Sprint(o["path"]), "/"); o["op"] {
		case "add":
			object[name] = o["value"]
		case "remove":
			delete(object, name)
		}
	}
}

func objectOf(content map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: content}
}

func conflict(id manifest.ID) error {
	return apierrors.NewConflict(schema.GroupResource{Resource: id.Kind}, id.Name, errors.New("the object has been modified"))
}
