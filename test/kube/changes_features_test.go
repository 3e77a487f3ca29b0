package kube

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
)

// This file draws what a history of TestChangesInCombination is about, and checks that the few histories of the level long cover all of it.

// historyDeck has the seeds of the level long. If a change of the model makes them miss a situation, run the level full with -v, and
// choose others by the situations that each history logs.
var historyDeck = []int{55, 25, 34, 38, 50, 66}

// A situation is something that at least one history of the deck must play to its end.
type situation string

const (
	faultInDeployment  situation = "failed request in a deployment"
	faultInRollback    situation = "failed request in a rollback"
	faultInTeardown    situation = "failed request in a teardown"
	moveRolledBack     situation = "rollback of a move"
	receiverRolledBack situation = "rollback of only the receiver"
	podsOutdated       situation = "OnDelete keeps pods"
	podNeverStarts     situation = "OnDelete pod never starts"
	patchAdded         situation = "patch added"
	patchEdited        situation = "patch edited"
	patchRemoved       situation = "patch removed"
	undoThenFix        situation = "undo and fix"
	undoThenRevert     situation = "undo and revert"
	undoThenRollback   situation = "undo and rollback"
)

var situations = []situation{faultInDeployment, faultInRollback, faultInTeardown, moveRolledBack, receiverRolledBack, podsOutdated, podNeverStarts,
	patchAdded, patchEdited, patchRemoved, undoThenFix, undoThenRevert, undoThenRollback}

// A coverage collects the situations that the histories of the deck have played.
type coverage struct {
	mu     sync.Mutex
	seeds  int
	played map[situation]bool
}

// newCoverage returns a coverage that fails the test if the whole deck has passed and has missed a situation.
func newCoverage(t *testing.T) *coverage {
	t.Helper()
	c := &coverage{played: map[situation]bool{}}
	t.Cleanup(func() {
		missed := slices.DeleteFunc(slices.Clone(situations), func(s situation) bool { return c.played[s] })
		if c.seeds == len(historyDeck) && len(missed) > 0 {
			t.Errorf("no history of historyDeck has played %q; choose other seeds", missed)
		}
	})
	return c
}

func (c *coverage) add(seed int, played map[situation]bool) {
	if !slices.Contains(historyDeck, seed) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seeds++
	maps.Copy(c.played, played)
}

// features are the settings of one history. They are drawn independently, so that they meet in all combinations.
type features struct {
	layouts map[string]string // by Unit
	// hasProducer is set if the charts read their tag from another Unit.
	hasProducer, recreates bool
	// failsRequests fails one request to the API server in each deployment, rollback and teardown after the installation.
	failsRequests bool
	// moves makes the first pull request move a workload to the Unit extra.
	moves bool
	// waits makes the Units wait for their pods, and adds the store, a StatefulSet with OnDelete.
	waits bool
	// patches makes each pull request add, edit or remove a patch.
	patches bool
	// undoes sets rollbackOnFailure, and crashes makes the pods of the last pull request fail.
	undoes, crashes bool
}

func drawFeatures(random *rand.Rand, seed int) features {
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	all := []string{asRelease, asHelm3, asChart, asKustomization, asPlain}
	f := features{layouts: map[string]string{"app": all[seed%len(all)], "extra": draw(random, all)},
		hasProducer: oneIn(3), recreates: oneIn(3), failsRequests: oneIn(2), moves: oneIn(2), waits: oneIn(2)}
	if isRelease(f.layouts["app"]) {
		f.patches, f.undoes = !oneIn(3), !oneIn(3)
	}
	f.crashes = f.undoes || (f.waits && oneIn(3))
	return f
}

func (f features) pullRequests() int {
	if f.patches {
		return 3
	}
	return 2
}

func (s *storefront) drawFirstEdition() edition {
	e := firstEdition(s.random)
	if s.waits {
		e["store.home"] = "app"
	}
	if s.patches && s.layouts["app"] == asRelease { // helm installs the release of Helm 3, without patches
		e = e.turned([]turn{e.drawTurn(s.random, draw(s.random, patchKnobs))})
	}
	return e
}

// drawPullRequest returns the edits of the pull request with an index: random ones, and those that the features ask for.
func (s *storefront) drawPullRequest(e edition, index int) []turn {
	isLast := index == s.pullRequests()-1
	mayBeRefused := (isLast && !s.crashes) || (!isLast && s.random.IntN(4) == 0) // a refusal ends the pull requests
	turns := e.drawTurns(s.random)
	for !mayBeRefused && slices.ContainsFunc(turns, turn.mayBeRefused) {
		turns = e.drawTurns(s.random)
	}
	add := func(more ...turn) {
		turns = append(slices.DeleteFunc(turns, func(t turn) bool { return hasTurn(more, t.name) }), more...)
	}
	if s.moves && index == 0 {
		workloads := slices.DeleteFunc([]string{"web", "db", "store"}, func(part string) bool { return e[part+".home"] == "" })
		add(turn{structureKnobs(draw(s.random, workloads))[0], "extra"})
	}
	if s.waits {
		add(e.drawTurn(s.random, draw(s.random, []knob{engineKnob, engineKnob, engineKnob, membersKnob, updatesKnob})))
	}
	if s.patches {
		add(s.drawPatchTurn(e.turned(turns)))
	}
	if !s.crashes || !isLast {
		return turns
	}
	crash := s.drawCrash(e)
	turns = slices.DeleteFunc(turns, func(t turn) bool { // the upgrade must begin, and the workload must exist before it
		return t.mayBeRefused() || (t.isStructural() && t.part == crash[0].part)
	})
	add(crash...)
	return turns
}

// drawCrash returns edits with which a pod fails. With undoes, that is a pod of a release.
func (s *storefront) drawCrash(e edition) []turn {
	var choices [][]turn
	canCrash := func(k knob) bool {
		home := e[k.part+".home"]
		return s.waits && home != "" && (!s.undoes || isRelease(s.layouts[home]))
	}
	if canCrash(sidecarKnob) {
		choices = append(choices, []turn{{sidecarKnob, sidecarKnob.crash}})
	}
	if canCrash(engineKnob) { // with OnDelete, only a new member gets the image
		choices = append(choices, []turn{{engineKnob, engineKnob.crash}, {membersKnob, "3"}})
	}
	if len(choices) == 0 || (s.undoes && s.random.IntN(4) == 0) {
		return []turn{{verdictKnob, verdictKnob.crash}}
	}
	return draw(s.random, choices)
}
