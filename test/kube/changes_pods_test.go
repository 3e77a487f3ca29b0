package kube

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file runs and checks the pods of the histories of TestChangesInCombination.

// bindClaims stands in for a provisioner, because Helm waits until a claim is bound.
func (c *cluster) bindClaims() {
	c.watch(claims, func(event watch.EventType, claim *unstructured.Unstructured) {
		if event == watch.Added {
			size := manifest.String(claim, "spec", "resources", "requests", "storage")
			c.setStatus(claims, claim, fmt.Sprintf(`{"phase": "Bound", "capacity": {"storage": %q}}`, size))
		}
	})
}

// restartBrokenPods adds a crash loop to runNode: the last container of a workload's broken pod exits again and again.
func (c *cluster) restartBrokenPods() {
	const backOff = 500 * time.Millisecond
	c.watch(pods, func(event watch.EventType, pod *unstructured.Unstructured) {
		if event == watch.Deleted || !isBroken(pod) || manifest.String(pod, "spec", "restartPolicy") != "Always" {
			return
		}
		time.Sleep(backOff) // the new status causes the next event
		containers, _ := manifest.ValueAt(pod.Object, "/spec/containers").([]any)
		restarts, _ := manifest.ValueAt(pod.Object, "/status/containerStatuses/0/restartCount").(int64)
		c.setStatus(pods, pod, fmt.Sprintf(`{"phase": "Running", "containerStatuses": [{"name": %q, "restartCount": %d, `+
			`"state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"reason": "Error", "exitCode": 1}}}]}`,
			manifest.ValueAt(containers[len(containers)-1], "/name"), restarts+1))
	})
}

// setStatus patches the status of an object, unless that is gone or another has taken its name.
func (c *cluster) setStatus(kind schema.GroupVersionResource, o *unstructured.Unstructured, status string) {
	patch := fmt.Appendf(nil, `{"metadata": {"uid": %q}, "status": %s}`, o.GetUID(), status)
	_, err := c.resource(kind).Patch(c.t.Context(), o.GetName(), types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	isGone := apierrors.IsNotFound(err) || (err != nil && strings.Contains(err.Error(), "metadata.uid"))
	if err != nil && !isGone && c.t.Context().Err() == nil {
		c.t.Error(err)
	}
}

func isBroken(pod *unstructured.Unstructured) bool { return strings.Contains(spec(pod), ":broken") }

// members returns the pods of the store.
func (s *storefront) members() []unstructured.Unstructured {
	list, err := s.resource(pods).List(s.t.Context(), metav1.ListOptions{LabelSelector: "app=store"})
	check(s.t, err)
	return list.Items
}

// checkPods requires that the wanted workloads run, if the Units wait for them.
func (s *storefront) checkPods(wanted snapshot) {
	if !s.waits {
		return
	}
	for name, o := range s.observe() {
		if wanted[name] == nil {
			continue
		}
		replicas, _ := manifest.ValueAt(o.Object, "/spec/replicas").(int64)
		switch partOf(o) {
		case "web":
			if ready := manifest.ValueAt(o.Object, "/status/readyReplicas"); ready != replicas || manifest.ValueAt(o.Object, "/status/updatedReplicas") != replicas {
				s.fail("%s wants %d pods, and has the status %v", name, replicas, o.Object["status"])
			}
		case "store":
			for i := range replicas {
				runs := func(pod unstructured.Unstructured) bool {
					return pod.GetName() == fmt.Sprint("store-", i) && manifest.String(&pod, "status", "phase") == "Running" && !isBroken(&pod)
				}
				if !slices.ContainsFunc(s.members(), runs) {
					s.fail("the pod store-%d does not run", i)
				}
			}
		}
	}
}

// checkOutdatedPods requires that a green release with OnDelete has left the first member alone, and has said how many keep an earlier
// image. before has the UIDs of the pods before it.
func (s *storefront) checkOutdatedPods(from, to edition, before map[string]types.UID, output string) {
	if !s.waits || from["updates"] != onDelete || to["updates"] != onDelete {
		return
	}
	if s.uids(pods)["store-0"] != before["store-0"] {
		s.fail("the pod store-0 was deleted in spite of OnDelete")
	}
	if from["engine"] == to["engine"] {
		return
	}
	outdated := slices.DeleteFunc(s.members(), func(pod unstructured.Unstructured) bool { return strings.Contains(spec(&pod), "store:"+to["engine"]) })
	if len(outdated) == 0 {
		return
	}
	if want := fmt.Sprintf("store keeps %d of %s pod", len(outdated), to["members"]); !strings.Contains(output, want) {
		s.fail("want the warning %q", want)
	}
	s.played[podsOutdated] = true
}

var podDeletion = regexp.MustCompile(`kubectl delete pod --namespace \S+ (store-\d)`)

// replaceBrokenPod follows the advice of a red run to delete a member that a crash has left, and repeats the command.
func (s *storefront) replaceBrokenPod(runs series) series {
	advice := podDeletion.FindStringSubmatch(runs.output)
	isAdvised := func(pod unstructured.Unstructured) bool { return pod.GetName() == advice[1] && isBroken(&pod) }
	if runs.ok || advice == nil || !slices.ContainsFunc(s.members(), isAdvised) {
		return runs
	}
	s.t.Log(advice[0])
	s.shell(advice[0])
	return s.repeat(runs)
}

// checkCrash requires that a pull request whose pods fail is red, and that rollbackOnFailure has undone it.
func (s *storefront) checkCrash(e edition, turns []turn, before snapshot, runs series) {
	crash := turns[slices.IndexFunc(turns, turn.isCrash)]
	if runs.ok || !regexp.MustCompile(`FAILED: .*(Pod |Job/)`+s.namespace+"/"+crash.part).MatchString(runs.all) {
		s.fail("want a red run that names the failure of %s", crash.part)
	}
	if crash.part == "store" && e["updates"] == onDelete {
		s.played[podNeverStarts] = true
	}
	if s.undoes {
		s.checkUndo(e, e[crash.part+".home"], before, runs.all)
	}
}

// checkUndo requires that a Unit has the objects of the last deployed edition again, after its upgrade to another has failed. The objects
// that have moved in that pull request only have to survive.
func (s *storefront) checkUndo(failed edition, unit string, before snapshot, output string) {
	previous, live := s.last(), s.observe()
	isClaimDeleted := failed["uploads.home"] == "" || failed["uploads.name"] != previous.edition["uploads.name"]
	if previous.edition["uploads.home"] == unit && previous.edition["uploads.role"] != keptRole && isClaimDeleted {
		if !strings.Contains(output, "not rolled back: it deletes the data") {
			s.fail("want no undo of an upgrade that has deleted a claim")
		}
		return
	}
	isOfUnit := func(o *unstructured.Unstructured) bool {
		from, to := previous.unitOf(o), failed.unitOf(o)
		hasMoved := from != "" && to != "" && from != to
		return (from == unit || to == unit) && !hasMoved
	}
	for name, o := range live {
		isNew := previous.objects[name] == nil && failed.unitOf(o) == unit
		mayStay := before[name] != nil || slices.Contains([]string{"Secret", "PersistentVolumeClaim", "StatefulSet"}, o.GetKind())
		if isNew && mayStay && strings.Contains(output, o.GetKind()+" "+s.namespace+"/"+o.GetName()+" stays") {
			s.tolerated = append(s.tolerated, name+": is left behind")
		}
	}
	wanted := previous.objects.only(isOfUnit).only(isRestorable)
	s.checkObjects(previous.edition, live.only(isOfUnit), wanted)
	s.checkPods(wanted)
	s.checkIdentities(before, previous.objects, s.installation(failed), previous.since)
	s.isUndone = true
}
