package managed

import (
	"context"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestClearAccount(t *testing.T) {
	t.Parallel()
	const (
		deployment, cronJob, job = "apps/v1 Deployment", "batch/v1 CronJob", "batch/v1 Job"
		named, cleared           = "serviceAccountName: shop", "serviceAccount: '', serviceAccountName: ''"
	)
	for name, c := range map[string]struct {
		kind, next string
		// deployed, failed and older are the pod specs of earlier releases. manager also owns the live account.
		deployed, failed, older, manager string
		// applies is set if manager uses server-side apply. isFormer is set if it is a previous deployer.
		applies, isFormer bool
		want              string
		taken             int
	}{
		"removed":                     {kind: deployment, deployed: named, want: cleared},
		"emptied":                     {kind: deployment, next: "serviceAccountName: ''", deployed: named, want: cleared},
		"set to null":                 {kind: deployment, next: "serviceAccountName: null", deployed: named, want: cleared},
		"in the older spelling":       {kind: deployment, deployed: "serviceAccount: shop", want: cleared},
		"of a CronJob":                {kind: cronJob, deployed: named, want: cleared},
		"of a failed release":         {kind: deployment, failed: named, want: cleared},
		"that kubectl sets too":       {kind: deployment, deployed: named, manager: "kubectl-edit", want: cleared, taken: 1},
		"that another tool sets too":  {kind: deployment, deployed: named, manager: "identity-operator"},
		"that only kubectl has set":   {kind: deployment, deployed: "serviceAccountName: other", manager: "kubectl-set"},
		"left by an older release":    {kind: deployment, older: named},
		"respelt":                     {kind: deployment, next: "serviceAccount: shop", deployed: named, want: "serviceAccount: shop"},
		"replaced":                    {kind: deployment, next: "serviceAccountName: other", deployed: named, want: "serviceAccountName: other"},
		"in a move from a Unit":       {kind: deployment, manager: "gitopsctr-dev-db", applies: true, isFormer: true, want: cleared},
		"in a move between releases":  {kind: deployment, manager: "helm", applies: true, isFormer: true, want: cleared},
		"blank in a move":             {kind: deployment, next: "serviceAccountName: ''", manager: "helm", applies: true, isFormer: true, want: "serviceAccountName: ''"},
		"that Helm 3 may have left":   {kind: deployment, manager: "helm", isFormer: true},
		"in an adoption from kubectl": {kind: deployment, manager: "kubectl", applies: true, isFormer: true},
		"after a blank name":          {kind: deployment, deployed: "serviceAccountName: ''", manager: "helm", applies: true},
		"of an immutable template":    {kind: job, deployed: named},
	} {
		with := func(podSpec string) *unstructured.Unstructured {
			apiVersion, kind, _ := strings.Cut(c.kind, " ")
			spec := "template: {spec: {" + podSpec + "}}"
			if c.kind == cronJob {
				spec = "jobTemplate: {spec: {" + spec + "}}"
			}
			o := &unstructured.Unstructured{}
			if err := yaml.Unmarshal(fmt.Appendf(nil, "{apiVersion: %s, kind: %s, spec: {%s}}", apiVersion, kind, spec), &o.Object); err != nil {
				t.Fatal(err)
			}
			return o
		}
		live := with(named + ", serviceAccount: shop")
		if c.manager != "" {
			entry, err := withFields(metav1.ManagedFieldsEntry{Manager: c.manager}, fieldpath.NewSet(fieldpath.MakePathOrDie("spec", "template", "spec", "serviceAccountName")))
			if err != nil {
				t.Fatal(err)
			}
			if c.applies {
				entry.Operation = metav1.ManagedFieldsOperationApply
			}
			live.SetManagedFields([]metav1.ManagedFieldsEntry{entry})
		}
		history := func(context.Context, manifest.Key) []Version {
			return []Version{{Body: with(c.failed), Attempted: true}, {Body: with(c.deployed), Deployed: true}, {Body: with(c.older)}}
		}
		body, takeover := with(c.next), Takeover{Manager: "helm"}
		if c.isFormer {
			takeover.From = []string{c.manager}
		}
		NewConflictResolver(nil, nil, nil, driver.Mode{}, history).clearAccount(t.Context(), body, live, &takeover)
		if want := with(c.want); !sameAt(want, body, fieldpath.MakePathOrDie("spec")) || len(takeover.Fields) != c.taken {
			t.Errorf("%s: want %v and %d taken fields, got %v and %v", name, want, c.taken, body, takeover.Fields)
		}
	}
}
