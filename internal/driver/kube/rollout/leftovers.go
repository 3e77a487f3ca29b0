package rollout

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file explains the Jobs and Pods that an earlier run has left. They run only once, so applying them again starts nothing.

// leftoverAdvice returns the remedy for the leftover of a hook. The deletion comes first, because users cannot edit a published chart.
func leftoverAdvice(hook manifest.ID) string {
	return fmt.Sprintf("delete that %s, or add %s to its annotation helm.sh/hook-delete-policy", hook.Kind, manifest.BeforeCreation)
}

// IsFailedJob reports whether a live object is a Job that has failed and is not being deleted. live may be nil.
func IsFailedJob(live *unstructured.Unstructured) bool {
	return live != nil && manifest.IDOf(live).IsJob() && HasFailed(live) && live.GetDeletionTimestamp() == nil
}

// FailedJobWarning returns the warning for a failed Job that a run leaves in place. advice says how to run it again.
func FailedJobWarning(job manifest.ID, advice string) string {
	return fmt.Sprintf("%s has failed, and this run does not start it again; %s", job, advice)
}

// MayMeetLeftover reports whether a hook is a Job or Pod whose earlier object is not deleted before it runs.
func MayMeetLeftover(hook manifest.Object) bool {
	return hook.IsHook() && hook.RunsOnce() && !hook.HasPolicy(manifest.BeforeCreation)
}

// CheckLeftover returns an error if the live object of a hook keeps it from running. live may be nil. A complete and unchanged one is
// accepted, because a chart may mean it to run once.
func CheckLeftover(hook manifest.Object, live *unstructured.Unstructured) error {
	if !MayMeetLeftover(hook) || live == nil || live.GetDeletionTimestamp() != nil {
		return nil
	}
	if isDone(live) && managed.Matches(hook.Body(), live) {
		return nil
	}
	return leftoverError(hook.ID)
}

// ExplainHookError replaces the error of a hook's creation if a leftover has caused it. The server's own message quotes the whole pod.
func ExplainHookError(hook manifest.Object, err error) error {
	exists := cluster.IsImmutable(err) || apierrors.IsAlreadyExists(err)
	if exists && MayMeetLeftover(hook) {
		return leftoverError(hook.ID)
	}
	return err
}

func leftoverError(hook manifest.ID) error {
	return fmt.Errorf("the hook %s cannot run, because the %s of an earlier run still exists; %s", hook, hook.Kind, leftoverAdvice(hook))
}

// failedEarlier reports whether a Job or Pod had already failed before the release.
func (w workload) failedEarlier() bool {
	if !w.id.RunsOnce() || w.live == nil || w.before == nil {
		return false
	}
	return w.before.GetUID() == w.live.GetUID() && workload{id: w.id, live: w.before}.hasFailed()
}

// earlierFailures names the workloads whose failure is not this run's.
func earlierFailures(all []workload) (texts []string) {
	for _, w := range all {
		switch {
		case w.failedEarlier():
			texts = append(texts, w.id.String()+" failed in an earlier run, and has not run again")
		case w.staysUnready():
			texts = append(texts, w.id.String()+" was not ready before this deployment, which has not changed it")
		}
	}
	return texts
}
