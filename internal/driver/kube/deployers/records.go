package deployers

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	release "helm.sh/helm/v4/pkg/release/v1"
	helmstorage "helm.sh/helm/v4/pkg/storage/driver"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// ReleaseKind is the kind of the Units that Helm stores a release for.
const ReleaseKind = "HelmRelease"

// The labels of a revision that name its Unit.
const (
	EnvironmentLabel = "gitopsctr.io/environment"
	UnitLabel        = "gitopsctr.io/unit"
)

// The annotations by which Helm recognizes the objects of a release.
const (
	NameAnnotation      = "meta.helm.sh/release-name"
	NamespaceAnnotation = "meta.helm.sh/release-namespace"
)

// LabelValue converts the name of a Unit or environment to the value of its label. A name that is not a valid value is shortened and
// gets a hash.
func LabelValue(name string) string {
	name = strings.ReplaceAll(name, "/", "_")
	if len(validation.IsValidLabelValue(name)) == 0 {
		return name
	}
	return name[:min(len(name), 40)] + "-" + document.SHA256Hex([]byte(name))[:16]
}

// A Release identifies a Helm release in its cluster.
type Release struct{ Namespace, Name string }

func (r Release) String() string { return "the release " + r.Namespace + "/" + r.Name }

// ReleaseOf returns the release that an object's annotations name.
func ReleaseOf(live metav1.Object) (r Release, found bool) {
	annotations := live.GetAnnotations()
	r = Release{annotations[NamespaceAnnotation], annotations[NameAnnotation]}
	return r, r.Name != "" && r.Namespace != ""
}

// releaseOfUnit returns the release that a Unit of the ReleaseKind declares.
func releaseOfUnit(n driver.Neighbor) Release {
	return Release{n.Spec.Get("namespace").Str(), n.Spec.Get("releaseName").Str()}
}

// revisions returns the revisions in a namespace that have some labels, in no order.
func (f *Finder) revisions(namespace string, labels map[string]string) ([]*release.Release, error) {
	key := fmt.Sprint(namespace, labels) // fmt sorts the keys of maps
	f.mu.Lock()
	if f.records[key] == nil {
		f.records[key] = sync.OnceValues(func() ([]*release.Release, error) { return f.query(namespace, labels) })
	}
	read := f.records[key]
	f.mu.Unlock()
	return read()
}

func (f *Finder) query(namespace string, labels map[string]string) (revisions []*release.Release, _ error) {
	config, err := f.cluster.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	core, err := corev1.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	labels["owner"] = "helm"
	stored, err := helmstorage.NewSecrets(core.Secrets(namespace)).Query(labels)
	if err != nil && !errors.Is(err, helmstorage.ErrReleaseNotFound) {
		return nil, cluster.Error("read the releases in "+namespace, err)
	}
	for _, s := range stored {
		if revision, ok := s.(*release.Release); ok && revision.Info != nil {
			revisions = append(revisions, revision)
		}
	}
	return revisions, nil
}

// objectsOf returns the objects of a revision that may be, or be in, an object.
func (f *Finder) objectsOf(revision *release.Release, id manifest.ID) (keys []manifest.Key) {
	if !id.Cascades() && !strings.Contains(revision.Manifest, id.Name) { // saves parsing most revisions
		return nil
	}
	objects, _ := manifest.Read(map[string][]byte{"the release": []byte(revision.Manifest)}) // a damaged revision fails its own Unit
	for _, o := range objects {
		keys = append(keys, f.cluster.WithNamespace(o.ID, revision.Namespace).Key())
	}
	return keys
}
