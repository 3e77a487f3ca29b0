package rollout

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// maxPods is the number of a workload's pods that are described.
const maxPods = 3

// A moment says when a reading was made.
type moment int

const (
	whileWaiting moment = iota
	afterFailure
)

// findings collects and logs the causes of one wait.
type findings struct {
	server server
	out    *printer
	// causes has the latest ones of each workload that is not ready. They outlast its pods, which a failed Job may delete.
	causes map[manifest.ID][]cause
}

// update replaces the causes of a workload. One that could not be read keeps its earlier ones.
func (f *findings) update(ctx context.Context, w workload, at moment) {
	if w.live == nil || (at == whileWaiting && !w.isObserved()) {
		return
	}
	if w.isDone() && !w.mayBeInCrashLoop() {
		delete(f.causes, w.id)
		return
	}
	if cluster.IsDenied(w.err) && len(w.pods) == 0 {
		f.out.once("NOTE    these credentials may not list pods in " + w.id.Namespace + ", so the causes of a failed rollout are not shown")
	}
	causes := f.causesOf(ctx, w)
	if at == whileWaiting {
		causes = slices.DeleteFunc(causes, isProvisional)
	}
	if len(causes) > 0 {
		f.causes[w.id] = causes
	}
	for _, c := range causes {
		f.out.once("CAUSE   " + c.String())
	}
}

// causesOf returns the problems of a workload's pods, or the reason why it cannot create any.
func (f *findings) causesOf(ctx context.Context, w workload) []cause {
	causes := slices.Concat(blockingPods(w), f.causesOfPods(ctx, w.podsOfOwner()), outdatedCauses(w))
	if slices.ContainsFunc(causes, func(c cause) bool { return !c.provisional }) {
		return causes
	}
	refusals := slices.DeleteFunc(warnings(ctx, f.server, w.owner), func(e corev1.Event) bool { return e.Reason != "FailedCreate" })
	return append(causes, eventCauses(manifest.IDOf(w.owner).String(), refusals)...)
}

// causesOfPods describes the pods that are not healthy. Of those with the same reasons, it describes only the first.
func (f *findings) causesOfPods(ctx context.Context, pods []*corev1.Pod) (causes []cause) {
	seen := map[string]bool{}
	for _, pod := range pods {
		found := podCauses(pod)
		reasons := reasonsOf(found)
		if isHealthy(pod) || seen[reasons] || len(seen) == maxPods {
			continue
		}
		seen[reasons] = true
		isReplaced := pod.DeletionTimestamp != nil && !runsToCompletion(pod) // every rollout stops the old containers
		for _, c := range append(found, eventCauses(podName(pod), warnings(ctx, f.server, pod))...) {
			c.provisional = c.provisional || isReplaced
			causes = append(causes, c)
		}
	}
	return causes
}

// haveLogs reports whether a cause of some workloads is a container that has run.
func (f *findings) haveLogs(workloads []workload) bool {
	return slices.ContainsFunc(workloads, func(w workload) bool {
		return slices.ContainsFunc(f.causes[w.id], func(c cause) bool { return c.logs != "" })
	})
}

// summary returns the causes of some workloads, with the provisional ones last. logged has the containers whose last lines were printed.
func (f *findings) summary(workloads []workload, logged map[string]bool) []string {
	var definite, provisional []string
	for _, w := range workloads {
		for _, c := range f.causes[w.id] {
			if logged[c.subject] {
				c.logs = "its last lines in this run's log"
			}
			if c.provisional {
				provisional = append(provisional, c.String())
			} else {
				definite = append(definite, c.String())
			}
		}
	}
	return append(definite, provisional...)
}
