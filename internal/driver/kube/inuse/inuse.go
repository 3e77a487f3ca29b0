// Package inuse finds the obsolete ConfigMaps and Secrets that an unfinished Job still needs. The template of a Job is immutable, so
// its pods could never start again without them, and a CronJob that forbids concurrency would start no later Job.
//
// Jobs come and go between a plan and its deployment. So a plan always has the deletion, and the deployment defers it when it prunes.
package inuse

import (
	"context"
	"regexp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Job is the address of an unfinished Job.
type Job string

// Note returns the note for the planned deletion of an object that the Job needs.
func (j Job) Note() string { return "it stays until " + string(j) + " has finished" }

// Reason says why such an object was not deleted.
func (j Job) Reason() string { return "the unfinished " + string(j) + " needs it" }

// ByJobs returns an unfinished Job for each of the obsolete objects that one needs. A Job does not count if it is obsolete too, or its
// owner is. Neither do those that the credentials cannot list.
func ByJobs(ctx context.Context, c *cluster.Cluster, obsolete []manifest.ID) (map[manifest.Key]Job, error) {
	isObsolete := map[manifest.Key]bool{}
	var namespaces []string
	for _, id := range obsolete {
		isObsolete[id.Key()] = true
		if id.IsSettings() && !slices.Contains(namespaces, id.Namespace) {
			namespaces = append(namespaces, id.Namespace)
		}
	}
	needed := map[manifest.Key]Job{}
	for _, namespace := range namespaces {
		jobs, err := c.ListReadable(ctx, manifest.ID{APIVersion: "batch/v1", Kind: "Job", Namespace: namespace}, "")
		if err != nil {
			return nil, err
		}
		for _, job := range jobs {
			if hasEnded(&job) || leavesWith(&job, isObsolete) {
				continue
			}
			for _, key := range settingsOf(&job) {
				if isObsolete[key] {
					needed[key] = Job(manifest.IDOf(&job).String())
				}
			}
		}
	}
	return needed, nil
}

// hasEnded reports whether a Job will start no more containers.
func hasEnded(job *unstructured.Unstructured) bool {
	conditions, _ := manifest.ValueAt(job.Object, "/status/conditions").([]any)
	isFinal := func(condition any) bool {
		name := manifest.ValueAt(condition, "/type")
		return (name == "Complete" || name == "Failed") && manifest.ValueAt(condition, "/status") == "True"
	}
	return job.GetDeletionTimestamp() != nil || slices.ContainsFunc(conditions, isFinal)
}

// leavesWith reports whether deleting some objects deletes a Job.
func leavesWith(job *unstructured.Unstructured, deleted map[manifest.Key]bool) bool {
	isDeleted := func(owner metav1.OwnerReference) bool {
		return deleted[manifest.ID{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: job.GetNamespace(), Name: owner.Name}.Key()]
	}
	return deleted[manifest.IDOf(job).Key()] || slices.ContainsFunc(job.GetOwnerReferences(), isDeleted)
}

// These match the JSON Pointers at which a pod's spec names its settings.
var (
	namesConfigMap = regexp.MustCompile(`/(configMap|configMapRef|configMapKeyRef)/name$`)
	namesSecret    = regexp.MustCompile(`/(secret|secretRef|secretKeyRef|nodePublishSecretRef|imagePullSecrets/\d+)/name$|/secretName$`)
)

// settingsOf returns the ConfigMaps and Secrets that the template of a Job names.
func settingsOf(job *unstructured.Unstructured) (keys []manifest.Key) {
	add := func(kind, name string) {
		keys = append(keys, manifest.ID{APIVersion: "v1", Kind: kind, Namespace: job.GetNamespace(), Name: name}.Key())
	}
	pod, _ := manifest.ValueAt(job.Object, "/spec/template/spec").(map[string]any)
	manifest.EachString(pod, func(pointer, name string) {
		switch {
		case namesConfigMap.MatchString(pointer):
			add("ConfigMap", name)
		case namesSecret.MatchString(pointer):
			add("Secret", name)
		}
	})
	return keys
}
