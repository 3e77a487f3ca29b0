package inuse_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/inuse"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestByJobs(t *testing.T) {
	t.Parallel()
	const configMap, secret, none = "ConfigMap", "Secret", ""
	withPod := func(spec string) string {
		return "{apiVersion: batch/v1, kind: Job, metadata: {name: report}, spec: {template: {spec: {" + spec + "}}}}"
	}
	ownedBy := func(name string) string {
		return kubetest.JobReading("a", "report, ownerReferences: [{apiVersion: batch/v1, kind: CronJob, name: "+name+"}]", "Suspended")
	}
	obsolete := []manifest.ID{
		{APIVersion: "v1", Kind: configMap, Namespace: "shop", Name: "a"},
		{APIVersion: "v1", Kind: secret, Namespace: "shop", Name: "a"},
		{APIVersion: "batch/v1", Kind: "Job", Namespace: "shop", Name: "old"},
		{APIVersion: "batch/v1", Kind: "CronJob", Namespace: "shop", Name: "old"},
	}
	for name, c := range map[string]struct{ job, want string }{
		"a volume":                {withPod("volumes: [{configMap: {name: a}}]"), configMap},
		"a variable":              {withPod("initContainers: [{env: [{valueFrom: {configMapKeyRef: {name: a}}}]}]"), configMap},
		"a secret volume":         {withPod("volumes: [{secret: {secretName: a}}]"), secret},
		"a projected volume":      {withPod("volumes: [{projected: {sources: [{secret: {name: a}}]}}]"), secret},
		"a CSI volume":            {withPod("volumes: [{csi: {nodePublishSecretRef: {name: a}}}]"), secret},
		"a secret variable":       {withPod("containers: [{env: [{valueFrom: {secretKeyRef: {name: a}}}]}]"), secret},
		"secret variables":        {withPod("containers: [{envFrom: [{secretRef: {name: a}}]}]"), secret},
		"a registry's login":      {withPod("imagePullSecrets: [{name: a}]"), secret},
		"other things named a":    {withPod("containers: [{name: a}], volumes: [{name: a, configMap: {name: b}}]"), none},
		"a complete Job":          {kubetest.JobReading("a", "report", "Complete"), none},
		"a failed Job":            {kubetest.JobReading("a", "report", "Failed"), none},
		"in another namespace":    {kubetest.JobReading("a", "report, namespace: default", "Suspended"), none},
		"an obsolete Job":         {kubetest.JobReading("a", "old", "Suspended"), none},
		"of an obsolete CronJob":  {ownedBy("old"), none},
		"of a CronJob that stays": {ownedBy("report"), configMap},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := kubetest.New(t)
			server.Apply("controller", c.job)
			connected, err := kubetest.Connector(t, map[string]*kubetest.Server{"test": server}).Connect("test", "")
			if err != nil {
				t.Fatal(err)
			}
			needed, err := inuse.ByJobs(t.Context(), connected, obsolete)
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			for key := range needed {
				got += key.Kind
			}
			if got != c.want {
				t.Errorf("want %q, got %v", c.want, needed)
			}
		})
	}
}
