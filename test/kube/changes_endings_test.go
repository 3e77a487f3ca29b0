package kube

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file has the last step of a history of TestChangesInCombination.

// end draws and plays a fix, a revert, a rollback or a teardown. e is the edition of the last pull request.
func (s *storefront) end(e edition, deployed bool) {
	target := draw(s.random, slices.DeleteFunc(slices.Clone(s.deployed), func(c checkpoint) bool { return len(c.since) == 0 }))
	hasCrashed := slices.ContainsFunc(target.since, turn.isCrash)
	var ending situation
	switch n := s.random.IntN(12); {
	case n < 3 && !hasCrashed, n < 1:
		s.tearDown(e, deployed)
		return
	case n < 5 && hasCrashed:
		crash := target.since[slices.IndexFunc(target.since, turn.isCrash)]
		fix := []turn{{crash.knob, s.last().edition[crash.name]}}
		ending = undoThenFix
		deployed = s.merge(e.turned(fix), fix)
	case n < 5, n < 8 && hasCrashed:
		revert := slices.Clone(target.since)
		for i := range revert {
			revert[i].to = target.edition[revert[i].name]
		}
		ending = undoThenRevert
		deployed = s.merge(target.edition, revert)
	default:
		if deployed && s.random.IntN(3) > 0 {
			s.rollBackReceiver(target)
		}
		ending = undoThenRollback
		deployed = s.restore(target)
	}
	if deployed && s.isUndone {
		s.played[ending] = true
	}
}

// rollBackTo rolls back the Units that the flags select, and reports whether that has succeeded.
func (s *storefront) rollBackTo(target checkpoint, flags ...string) bool {
	s.t.Logf("roll back %v to before %v", flags, target.since)
	s.log = ""
	rollback := slices.Concat([]string{"rollback", "--to-desired-revision", target.revision, "--reason", "broken", "--converge", "--yes"}, flags)
	runs := s.replaceBrokenPod(s.attemptWithFault(faultInRollback, partsOf(target.since), rollback...))
	if !runs.ok {
		s.checkFailure(runs.output, slices.DeleteFunc(slices.Clone(target.since), turn.isMistake))
		return false
	}
	s.followAdvice(runs.all)
	for _, kept := range keptForGit.FindAllStringSubmatch(runs.all, -1) { // the source branch still has the move
		s.tolerated = append(s.tolerated, kept[1]+" "+kept[2]+": is left behind")
	}
	return true
}

// restore rolls back all Units, and reports whether that has succeeded.
func (s *storefront) restore(target checkpoint) bool {
	before := s.observe()
	if !s.rollBackTo(target) {
		return false
	}
	wanted := target.objects.only(isRestorable)
	s.checkObjects(target.edition, s.observe(), wanted)
	s.checkPods(wanted)
	s.checkIdentities(before, s.last().objects, target.objects, target.since)
	s.checkSettled("converge", "--authored=false", "--yes")
	if s.hasMovedWorkload(target) && !s.played[receiverRolledBack] {
		s.played[moveRolledBack] = true
	}
	return true
}

// rollBackReceiver rolls back only the Unit extra, if a workload has moved there. All that it has received must stay as it is. It does
// nothing if extra has also given an object away, because both Units would then declare that.
func (s *storefront) rollBackReceiver(target checkpoint) {
	present, before := s.last(), s.observe()
	own := target.objects.only(func(o *unstructured.Unstructured) bool { return target.unitOf(o) == "extra" })
	hasGiven := len(own.only(func(o *unstructured.Unstructured) bool { return present.unitOf(o) == "app" })) > 0
	if !s.hasMovedWorkload(target) || hasGiven || !s.rollBackTo(target, "--unit", "extra") {
		return
	}
	wanted := maps.Clone(present.objects)
	maps.DeleteFunc(wanted, func(name string, o *unstructured.Unstructured) bool {
		return present.unitOf(o) == "extra" && target.objects[name] == nil
	})
	maps.Copy(wanted, own)
	s.checkObjects(present.edition, s.observe(), wanted.only(isRestorable))
	s.checkIdentities(before, present.objects, wanted, target.since)
	s.played[receiverRolledBack] = true
}

// hasMovedWorkload reports whether a workload has moved from the Unit app to extra since a checkpoint.
func (s *storefront) hasMovedWorkload(since checkpoint) bool {
	for name, o := range s.last().objects {
		isWorkload := o.GetKind() == "Deployment" || o.GetKind() == "StatefulSet"
		if isWorkload && since.objects[name] != nil && since.unitOf(o) == "app" && s.last().unitOf(o) == "extra" {
			return true
		}
	}
	return false
}

// tearDown deletes one Unit or both. After a failed deployment it deletes both, because the other would fail again.
func (s *storefront) tearDown(e edition, deployed bool) {
	units := storefrontUnits
	if deployed {
		units = draw(s.random, [][]string{{"app"}, {"extra"}, storefrontUnits})
	}
	s.t.Logf("tear down %v", units)
	s.log = ""
	previous, before := s.last(), s.observe()
	for _, unit := range units {
		delete(s.layouts, unit)
		s.drop(unit)
		check(s.t, os.RemoveAll(filepath.Join(s.dir, unit)))
	}
	s.push()
	for _, unit := range units {
		if _, ok := s.attempt(s.repository, "delete", "unit", unit, "--yes"); !ok {
			s.fail("Unit %s cannot be marked for deletion", unit)
		}
	}
	plan := s.planAs(s.reader)
	if !plan.green {
		s.fail("the plan of a teardown is red")
	}
	var parts []string
	for _, o := range previous.objects.only(func(o *unstructured.Unstructured) bool { return slices.Contains(units, previous.unitOf(o)) }) {
		parts = append(parts, o.GetName())
	}
	slices.Sort(parts)
	if !s.attemptWithFault(faultInTeardown, parts, slices.Concat(convergeHead, []string{"--reviewed", plan.file})...).ok {
		s.fail("the teardown fails")
	}
	s.checkLosses(before, plan)
	s.repairReplicas(e, before)
	s.accept(e)
	s.checkIdentities(before, previous.objects, s.last().objects, nil)
	s.checkSettled(convergeHead...)
}
