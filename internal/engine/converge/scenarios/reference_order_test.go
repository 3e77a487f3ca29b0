package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A sampleReference is a reference of a generated Unit, with what its author can expect of it.
type sampleReference struct {
	text   string
	expect expectation
}

type expectation int

const (
	resolves expectation = iota
	waitsForProducer
	// mayArrive is a missing value whose producer will run again.
	mayArrive
	isBroken
)

// sampleReferences returns references of all kinds to producers that are missing, stale and current; see TestReferenceOrderDecidesNothing.
func sampleReferences() []sampleReference {
	receipt := func(unit, below string) string {
		return fmt.Sprintf("{fromReceipt: {unit: %s, pointer: /outputs/release%s}}", unit, below)
	}
	artifact := func(unit, target string) string {
		return fmt.Sprintf("{fromArtifact: {unit: %s, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, "+
			"pointer: /images/%s/uri}}", unit, target)
	}
	promotion := func(unit, pointer string) string {
		return fmt.Sprintf("{fromPromotion: {unit: %s, pointer: %s}}", unit, pointer)
	}
	return []sampleReference{
		{receipt("current", ""), resolves},
		{artifact("current-image", "main"), resolves},
		{promotion("origin", "/source/path"), resolves},
		{receipt("new", ""), waitsForProducer},
		{receipt("stale", ""), waitsForProducer},
		{artifact("new-image", "main"), waitsForProducer},
		{artifact("stale-image", "main"), waitsForProducer},
		{receipt("follower", "/nothing"), mayArrive},
		{receipt("current", "/nothing"), isBroken},
		{artifact("current-image", "nothing"), isBroken},
		{promotion("origin", "/source/nothing"), isBroken},
		{promotion("nobody", "/source/path"), isBroken},
	}
}

// The order of a Unit's references changes neither the exit code of an operation nor the Units that it deploys.
func TestReferenceOrderDecidesNothing(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do(`unit dev/origin; unit prod/current; unit prod/stale; image prod/current-image; image prod/stale-image
		unit prod/follower; set prod/follower spec.rerunAfter [stale]; deploy dev; promote -e prod --converge --yes
		release stale v2; release stale-image v2; unit prod/new; image prod/new-image; unit prod/app`)
	for seed := range hosttest.Sized(t, 2, 5, 60) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			references := generateReferences(random, seed)
			reversed := slices.Clone(references)
			slices.Reverse(reversed)
			want, got := outcomesOf(t, start, references), outcomesOf(t, start, reversed)
			if got != want {
				t.Errorf("%v gives\n%s\nbut the reverse order gives\n%s", references, want, got)
			}
		})
	}
}

// generateReferences returns up to four references in a random order. Consecutive seeds take the references without a value in turn, and
// most seeds add one that waits.
func generateReferences(random *rand.Rand, seed int) []sampleReference {
	all := sampleReferences()
	those := func(wanted ...expectation) []sampleReference {
		return slices.DeleteFunc(slices.Clone(all), func(r sampleReference) bool { return !slices.Contains(wanted, r.expect) })
	}
	references := shuffled(random, those(resolves, waitsForProducer))[:random.IntN(3)]
	if lacking := those(mayArrive, isBroken); seed%(len(lacking)+1) < len(lacking) {
		references = append(references, lacking[seed%(len(lacking)+1)])
	}
	if seed%7 != 6 {
		references = append(references, shuffled(random, those(waitsForProducer))[0])
	}
	return shuffled(random, references)
}

func shuffled(random *rand.Rand, references []sampleReference) []sampleReference {
	references = slices.Clone(references)
	random.Shuffle(len(references), func(i, j int) { references[i], references[j] = references[j], references[i] })
	return references
}

// stepsToRead returns the steps that give app some references.
func stepsToRead(references []sampleReference) string {
	var texts []string
	for _, r := range references {
		texts = append(texts, r.text)
	}
	return "set prod/app spec.inputs {values: [" + strings.Join(texts, ", ") + "]}; push"
}

// outcomesOf runs a plan, a converge and a promotion, each from the same situation. It returns their exit codes and the Units that they
// deploy, and checks those against the expectations of the references.
func outcomesOf(t *testing.T, start *enginetest.World, references []sampleReference) (outcomes string) {
	t.Helper()
	has := func(e expectation) bool {
		return slices.ContainsFunc(references, func(r sampleReference) bool { return r.expect == e })
	}
	wantRefusal := has(isBroken) || (has(mayArrive) && !has(waitsForProducer))
	for _, command := range []string{"plan -e prod", "converge -e prod --authored --source-revision HEAD --yes", "promote -e prod --converge --yes"} {
		w := start.Fork(t)
		w.Do(stepsToRead(references))
		exit := w.Command(strings.Fields(command)...)
		var deployed []string
		for _, s := range w.Starts() {
			deployed = append(deployed, s.Unit)
		}
		slices.Sort(deployed)
		refused := exit != 0 && len(deployed) == 0 && strings.Contains(w.Stderr, "cannot be resolved")
		mayFailLater := has(mayArrive) && len(deployed) > 0 // follower never brings the value
		if refused != wantRefusal || (exit != 0 && !refused && !mayFailLater) {
			t.Errorf("%s with %v: want a refusal %t, got exit code %d after deploying %v:\n%s", command, references, wantRefusal, exit, deployed, w.Output())
		}
		if exit != 0 && mayFailLater {
			if slices.Contains(deployed, "prod/app") || !strings.Contains(w.Output(), "cannot be resolved") {
				t.Errorf("%s with %v: want app to fail on its reference, got %v deployed:\n%s", command, references, deployed, w.Output())
			}
			// The run ends at the first refresh after app's wait. The clock throttles refreshes, so it decides which Units start before that.
			outcomes += fmt.Sprintf("%s: exit code %d after the wait\n", command, exit)
			continue
		}
		outcomes += fmt.Sprintf("%s: exit code %d, deployed %v\n", command, exit, deployed)
	}
	return outcomes
}
