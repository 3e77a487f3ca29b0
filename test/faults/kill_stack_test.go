package faults

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// stackShop is a shop with one Stack of two Units, of which the second reads from the first.
func stackShop(t *testing.T) *shop {
	t.Helper()
	s := newShop(t, false, nil)
	unit := func(name, input string) string {
		return fmt.Sprintf("    %s:\n      apiVersion: unit.gitopsctr.io/v1\n      kind: Terraform\n      spec:\n        source: {path: module}\n"+
			"        terraform: {backend: {path: %s}, variables: {input: %s}, observeOutputs: [value]}\n", name, name, input)
	}
	s.write(t, "deployment/stack-templates/pair.yaml", "apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: pair}\nspec:\n  parameters: []\n  unitTemplates:\n"+
		unit("net", "one")+unit("app", "{fromReceipt: {unit: net, pointer: /outputs/value}}"))
	s.write(t, "deployment/environments/dev/stacks/shop.yaml", "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: shop}\nspec: {template: pair}\n")
	s.publish(t, "a Stack")
	return s
}

// moveTemplate gives the template another source commit, so that both Units run again and other pins are needed.
func (s *shop) moveTemplate(t *testing.T) {
	t.Helper()
	s.write(t, "module/main.tf", "terraform {\n  backend \"shop\" {}\n}\nvariable \"input\" { type = string }\noutput \"value\" { value = var.input }\n# again\n")
	s.publish(t, "other files")
}

// stackOutcome is what the branches hold, without the digests that Receipts, and so times, are in.
func (s *shop) stackOutcome(t *testing.T) outcome {
	t.Helper()
	out := s.outcome(t)
	for name, content := range out {
		doc, _ := content.(map[string]any)
		spec, _ := doc["spec"].(map[string]any)
		active, _ := spec["activeProjection"].(map[string]any)
		if !strings.HasPrefix(name, desiredRef+":stacks/") || active == nil {
			continue
		}
		delete(active, "projectionDigest")
		units, _ := active["units"].(map[string]any)
		for _, u := range units {
			if binding, ok := u.(map[string]any); ok {
				delete(binding, "desiredDigest")
			}
		}
	}
	return out
}

// withRepeatedRuns adjusts the outcome of a run without changes to the attempts that a killed run has left. A run that follows such an
// attempt counts as a change.
func withRepeatedRuns(undisturbed, killed outcome) outcome {
	for name, content := range undisturbed {
		file, isDeployment := strings.CutPrefix(name, observedRef+":.gitopsctr/deployments/")
		interrupted := isDeployment && killed[observedRef+":.gitopsctr/attempts/"+file] != nil
		if deployment, ok := content.(map[string]any); ok && interrupted {
			deployment["changeGeneration"] = 1
		}
	}
	return undisturbed
}

var sourceRevisions = regexp.MustCompile(`(?m)^ *revision: '?([0-9a-f]{40})'?$`)

// checkPins fails unless each source commit that the desired branch names is held by a pin. With exactly, no other one is.
func (s *shop) checkPins(t *testing.T, when string, exactly bool) {
	t.Helper()
	if s.head(t, desiredRef) == "" {
		return
	}
	needed, pinned := map[string]bool{}, map[string]bool{}
	for _, f := range listTree(t, s.bare, desiredRef) {
		for _, found := range sourceRevisions.FindAllStringSubmatch(gittest.Run(t, s.bare, "cat-file", "blob", f.blob), -1) {
			needed[found[1]] = true
		}
	}
	for id := range strings.FieldsSeq(gittest.Run(t, s.bare, "for-each-ref", "--format=%(objectname)", "refs/heads/gitopsctr/pins")) {
		pinned[id] = true
	}
	for id := range needed {
		if !pinned[id] {
			t.Errorf("%s: the commit %s that the desired branch names has no pin", when, id)
		}
	}
	for id := range pinned {
		if exactly && !needed[id] {
			t.Errorf("%s: the commit %s is still pinned, and nothing needs it", when, id)
		}
	}
}

// A run that is killed right before or right after any of its pushes, while a template moves on and pins come and go, loses no pin that
// the desired branch needs. The next run converges to the same state, and leaves no pin that nobody needs.
func TestKillWhileStacksMove(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	calm := stackShop(t)
	calm.settle(t)
	calm.moveTemplate(t)
	calm.settle(t)
	calm.checkPins(t, "undisturbed", true)
	for nth := 1; ; nth++ {
		killed := false
		for _, before := range []bool{true, false} {
			if !isFull(t) && (nth != 1 || !before) && (nth != 3 || before) { // with the first pins, and when the last of them are to go
				killed = killed || nth <= 3
				continue
			}
			when := fmt.Sprintf("killed after push %d", nth)
			if before {
				when = fmt.Sprintf("killed before push %d", nth)
			}
			s := stackShop(t)
			s.settle(t)
			s.moveTemplate(t)
			s.remote.disturb(fault{on: push, nth: nth, do: s.killAround(before)})
			if r := s.converge(t); r.code != -1 {
				break // there are not that many
			}
			killed = true
			s.checkPins(t, when, false)
			want := withRepeatedRuns(calm.stackOutcome(t), s.outcome(t))
			s.settle(t)
			s.checkPins(t, when+", and settled", true)
			sameOutcome(t, want, s.stackOutcome(t))
		}
		if !killed {
			if isFull(t) && nth < 5 {
				t.Errorf("the run has %d pushes only", nth-1)
			}
			return
		}
	}
}
