package rollout

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A cause is one finding about an object.
type cause struct {
	// subject names the object, and reason is Kubernetes' word for the problem. detail may be empty.
	subject, reason, detail string
	// logs says where to find the container's log, or "" if it has not run.
	logs string
	// provisional marks a state that a successful rollout may pass through. It is reported only once the wait has failed.
	provisional bool
}

func isProvisional(c cause) bool { return c.provisional }

func (c cause) String() string {
	text := c.subject + ": " + c.reason
	if c.detail != "" {
		text += ": " + strings.NewReplacer("\n", " ", "\r", " ").Replace(strings.TrimSpace(c.detail))
	}
	if c.logs != "" {
		text += "; see " + c.logs
	}
	return text
}

func reasonsOf(causes []cause) string {
	var reasons []string
	for _, c := range causes {
		reasons = append(reasons, c.reason)
	}
	return strings.Join(reasons, ",")
}

func podName(pod *corev1.Pod) string { return "Pod " + pod.Namespace + "/" + pod.Name }

// runsToCompletion reports whether a pod is meant to end, as those of Jobs and hooks are.
func runsToCompletion(pod *corev1.Pod) bool {
	return pod.Spec.RestartPolicy == corev1.RestartPolicyNever || pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure
}

// isHealthy reports whether a pod has succeeded or, unless it runs to completion, is ready.
func isHealthy(pod *corev1.Pod) bool {
	if pod.Status.Phase == corev1.PodSucceeded {
		return true
	}
	return !runsToCompletion(pod) && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// podCauses returns the problems that a pod's status shows. A pod that is merely starting has only provisional ones.
func podCauses(pod *corev1.Pod) (causes []cause) {
	if pod.Status.Reason != "" {
		causes = append(causes, cause{subject: podName(pod), reason: pod.Status.Reason, detail: pod.Status.Message})
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			causes = append(causes, cause{subject: podName(pod), reason: c.Reason, detail: c.Message})
		}
	}
	for _, container := range containersOf(pod) {
		if c := containerCause(container); c.reason != "" {
			causes = append(causes, c)
		}
	}
	return causes
}

// containerCause returns the problem of a container. Its reason is "" if there is none.
func containerCause(c container) cause {
	pod, subject := c.pod, c.subject()
	logs := fmt.Sprintf("kubectl logs --namespace %s %s --container %s", pod.Namespace, pod.Name, c.Name)
	waiting, ended, last := c.State.Waiting, c.State.Terminated, c.LastTerminationState.Terminated
	switch {
	case c.Ready && c.keepsRunning, c.hasCompleted():
		return cause{}
	case ended != nil:
		return cause{subject: subject, reason: exitOf(ended), logs: logs}
	case last != nil && waiting != nil:
		return cause{subject: subject, reason: waiting.Reason + " after " + exitOf(last), logs: logs + " --previous"}
	case last != nil:
		return cause{subject: subject, reason: "restarted after " + exitOf(last), logs: logs + " --previous"}
	case c.cannotStart():
		return cause{subject: subject, reason: waiting.Reason, detail: waiting.Message}
	case c.isRunning() && !c.keepsRunning:
		return cause{subject: subject, reason: "still running", logs: logs, provisional: true}
	case c.isRunning():
		return cause{subject: subject, reason: "running, but not ready", logs: logs, provisional: true}
	}
	return cause{}
}

func exitOf(ended *corev1.ContainerStateTerminated) string {
	return fmt.Sprintf("%s, exit code %d", ended.Reason, ended.ExitCode)
}

// maxEvents is the number of an object's Events that are shown.
const maxEvents = 3

// eventCauses returns the newest Events of an object, oldest first.
func eventCauses(subject string, events []corev1.Event) (causes []cause) {
	slices.SortStableFunc(events, func(a, b corev1.Event) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, e := range events {
		if c := (cause{subject: subject, reason: e.Reason, detail: e.Message}); !slices.Contains(causes, c) {
			causes = append(causes, c)
		}
	}
	return causes[max(0, len(causes)-maxEvents):]
}
