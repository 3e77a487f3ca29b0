package kube

import (
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file writes the editions of a storefront, and has the oracle of TestChangesInCombination: helm and kubectl render the same files, and
// the server completes the result as for a new installation.

// Further layouts of a Unit.
const (
	asHelm3         = "release of Helm 3"
	asKustomization = "kustomization"
)

var storefrontUnits = []string{"app", "extra"}

func isRelease(layout string) bool { return layout == asRelease || layout == asHelm3 }

func isChart(layout string) bool { return isRelease(layout) || layout == asChart }

// writeEdition writes the files and the documents of both Units.
func (s *storefront) writeEdition(e edition) {
	values, tag := "{}", e["tag"]
	if s.hasProducer {
		s.tagProducer(tag)
		values = "{" + builtTag + "}"
	}
	for unit, layout := range s.layouts {
		check(s.t, os.RemoveAll(filepath.Join(s.dir, unit)))
		manifests := e.manifests(unit, isChart(layout))
		directory, written := unit, tag
		if isChart(layout) {
			directory, written = unit+"/templates", "'{{ .Values.tag }}'"
			s.write(unit+"/Chart.yaml", "{apiVersion: v2, name: "+unit+", version: 1.0.0}")
			if !s.hasProducer {
				s.write(unit+"/values.yaml", "tag: "+tag)
			}
		}
		for part, text := range manifests {
			manifests[part] = strings.NewReplacer(" TAG", " "+written, "TAG", strings.Trim(written, "'")).Replace(text)
		}
		if layout == asKustomization {
			s.write(unit+"/kustomization.yaml", s.kustomization(manifests))
		}
		for part, text := range manifests {
			s.write(directory+"/"+part+".yaml", text)
		}
		s.declareUnit(e, unit, values)
	}
}

func (s *storefront) declareUnit(e edition, unit, values string) {
	materialize := map[string]string{asPlain: "type: plain", asKustomization: "type: kustomize",
		asChart: "type: helm, releaseName: " + unit + ", namespace: NS, values: " + values}[s.layouts[unit]]
	if materialize != "" {
		s.declare(unit, "{allowSecrets: true, "+materialize+"}", delivery(fmt.Sprintf("recreate: %t, waitForWorkloads: %t", s.recreates, s.waits)))
		return
	}
	s.helmUnit(unit, fmt.Sprintf("source: {path: %s}, releaseName: %[1]s, namespace: NS, cluster: {kubeContext: admin}, deletionPolicy: delete, "+
		"wait: %t, takeOwnership: %t, rollbackOnFailure: %t, values: %s, patches: [%s]",
		unit, s.waits, s.takesOwnership, s.undoes, values, strings.Join(s.patchEntries(e, unit), ", ")))
}

// kustomization returns a file that generates the settings and the login, so their names get a hash. It lists the other manifests.
func (s *storefront) kustomization(manifests map[string]string) string {
	generators := map[string]string{"settings": "configMapGenerator", "login": "secretGenerator"}
	file := map[string][]any{}
	for _, part := range slices.Sorted(maps.Keys(manifests)) {
		if generators[part] == "" {
			file["resources"] = append(file["resources"], part+".yaml")
			continue
		}
		o := s.parse(manifests[part])[0]
		data, _, err := unstructured.NestedStringMap(o.Body().Object, "data")
		check(s.t, err)
		var literals []string
		for key, value := range data {
			if o.IsSecret() {
				plain, err := base64.StdEncoding.DecodeString(value)
				check(s.t, err)
				value = string(plain)
			}
			literals = append(literals, key+"="+value)
		}
		slices.Sort(literals)
		file[generators[part]] = []any{map[string]any{"name": o.Name, "literals": literals,
			"options": map[string]any{"labels": o.Content.GetLabels(), "annotations": o.Content.GetAnnotations()}}}
	}
	text, err := yaml.Marshal(file)
	check(s.t, err)
	return string(text)
}

// A snapshot has the objects of a storefront by their kind and name.
type snapshot map[string]*unstructured.Unstructured

// installation returns the objects that a new installation of the written edition would have.
func (s *storefront) installation(e edition) snapshot {
	s.t.Helper()
	objects := snapshot{}
	for unit, layout := range s.layouts {
		command := "helm template " + unit + " ./" + unit + " --set tag=" + e["tag"]
		if !isChart(layout) {
			command = map[string]string{asPlain: "cat " + unit + "/*.yaml", asKustomization: "kubectl kustomize " + unit}[layout]
		}
		for _, o := range s.parse(s.shell(command)) {
			s.applyPatches(e, o.Content)
			kind, _ := meta.UnsafeGuessKindToResource(o.GVK())
			created, err := s.twin.resource(kind).Create(s.t.Context(), o.Content,
				metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldValidation: metav1.FieldValidationIgnore})
			if err != nil {
				s.fail("the deployment has passed, although a new installation of %s fails: %v", o.ID, err)
			}
			objects[o.Kind+" "+o.Name] = created
		}
	}
	return objects
}

var statefulSets = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "statefulsets"}

var storefrontKinds = []schema.GroupVersionResource{deployments, coreServices, configMaps, secrets, claims, jobs,
	{Version: "v1", Resource: "serviceaccounts"}, statefulSets,
	{Group: "autoscaling", Version: "v2", Resource: "horizontalpodautoscalers"}, {Group: "policy", Version: "v1", Resource: "poddisruptionbudgets"}}

// only returns the objects that meet a condition.
func (live snapshot) only(isWanted func(*unstructured.Unstructured) bool) snapshot {
	objects := maps.Clone(live)
	maps.DeleteFunc(objects, func(_ string, o *unstructured.Unstructured) bool { return !isWanted(o) })
	return objects
}

// observe returns the live objects that are not being deleted.
func (s *storefront) observe() snapshot {
	objects := snapshot{}
	for _, kind := range storefrontKinds {
		list, err := s.resource(kind).List(s.t.Context(), metav1.ListOptions{LabelSelector: partLabel})
		check(s.t, err)
		for _, o := range list.Items {
			if o.GetDeletionTimestamp() == nil {
				objects[o.GetKind()+" "+o.GetName()] = &o
			}
		}
	}
	return objects
}

// allocatedField matches the fields in which two installations of the same files differ, and those with which a tool marks its objects.
var allocatedField = regexp.MustCompile(`^/status|^/metadata/(name|namespace|uid|resourceVersion|generation|creationTimestamp|managedFields|finalizers)\b|` +
	`meta\.helm\.sh|managed-by|deployment\.kubernetes\.io/revision|controller-uid|clusterIP|nodePort`)

// fieldsOf adds the scalar values of an object to fields, by their paths.
func fieldsOf(value any, path string, fields map[string]any) map[string]any {
	switch value := value.(type) {
	case map[string]any:
		for key, child := range value {
			fieldsOf(child, path+"/"+key, fields)
		}
	case []any:
		for i, child := range value {
			fieldsOf(child, fmt.Sprint(path, "/", i), fields)
		}
	default:
		if !allocatedField.MatchString(path) {
			fields[path] = value
		}
	}
	return fields
}

// differences describes how the objects differ from the wanted ones, by the object's name and the field's path. As with Helm, a kept
// object or a hook may stay when it is no longer wanted.
func (live snapshot) differences(wanted snapshot) map[string]string {
	found := map[string]string{}
	for name, o := range live {
		mayStay := manifest.Protection(o) != "" || isHookObject(o)
		if wanted[name] == nil && !mayStay {
			found[name] = "is left behind"
		}
	}
	for name, o := range wanted {
		if live[name] == nil {
			found[name] = "is missing"
			continue
		}
		want, got := fieldsOf(o.Object, "", map[string]any{}), fieldsOf(live[name].Object, "", map[string]any{})
		for _, path := range slices.Concat(slices.Collect(maps.Keys(want)), slices.Collect(maps.Keys(got))) {
			if want[path] != got[path] {
				found[name+" "+path] = fmt.Sprintf("want %v, got %v", want[path], got[path])
			}
		}
	}
	return found
}

// isRestorable reports whether a rollback restores an object. It runs no upgrade hooks other than ConfigMaps and Secrets.
func isRestorable(o *unstructured.Unstructured) bool {
	return !isHookObject(o) || o.GetKind() == "ConfigMap" || o.GetKind() == "Secret"
}

func isHookObject(o *unstructured.Unstructured) bool { return o.GetAnnotations()["helm.sh/hook"] != "" }
