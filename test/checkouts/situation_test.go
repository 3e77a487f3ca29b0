package checkouts

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A flow is the way in which a change reaches main, from which prod is deployed.
type flow string

const (
	trunk flow = "trunk"
	// In the other flows, the default branch is develop.
	throughDevelop flow = "through develop"
	// A run knows of a change that only main has if it names that branch, which only the Action can.
	onlyOnMain flow = "only on main"
)

// An entry is the way in which a command is started.
type entry string

const (
	commandLine entry = "command line"
	job         entry = "job"
	namingJob   entry = "job with source-branch"
)

// A situation is a team that has merged and deployed a change, and a user whose checkout lacks it.
type situation struct {
	change change
	flow   flow
	entry  entry
	// policy is that of prod before the change.
	policy string
	// checkout are the steps that lead from the commit before the change to the user's checkout.
	checkout string
}

const (
	byCommit    = "{}"
	byPromotion = "{changesBy: promotion}"
	proven      = "{promote: proven}"
)

func pick[T any](r *rand.Rand, options ...T) T { return options[r.IntN(len(options))] }

// newSituation returns the situation of a seed. Consecutive seeds go through all changes in all flows.
func newSituation(seed int) situation {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	s := situation{
		change: changes[seed%len(changes)],
		flow:   []flow{trunk, throughDevelop, onlyOnMain}[seed/len(changes)%3],
		entry:  pick(r, commandLine, commandLine, job, job, namingJob),
		policy: pick(r, byCommit, byCommit, byPromotion, proven, proven),
		checkout: pick(r, "push", "write NOTES.md draft; push", "var prod/app input feature; push", "var prod/app input feature; push",
			"release app feature; push"),
	}
	if s.flow == onlyOnMain {
		s.entry = namingJob
	}
	if s.change.policy != "" {
		s.policy = s.change.policy
	}
	return s
}

func (s situation) String() string {
	return fmt.Sprintf("%s, %s, %s, policy %s, checkout %q", s.change.name, s.flow, s.entry, s.policy, s.checkout)
}

// start returns a world in which prod has had two releases. The mark "first" is its first state.
func start(t *testing.T, policy string) *enginetest.World {
	t.Helper()
	w := enginetest.New(t)
	w.Do(`copy dev deployment/environments/staging/environment.yaml; set staging metadata.name staging; set prod spec.policy ` + policy)
	for _, name := range []string{"dev", "staging", "prod"} {
		w.Do(strings.ReplaceAll("unit ENV/app; var ENV/app size 1; unit ENV/spare; stack ENV/shop", "ENV", name))
	}
	w.Do(`deploy dev; promote -e prod --converge --yes; mark first desired/prod
		release app v2; deploy dev; deploy staging; promote -e prod --converge --yes`)
	return w
}

// merge makes the change, and deploys it from main. The mark "fork" is the commit before it, and "merged" the state of prod after it.
func (s situation) merge(w *enginetest.World) {
	w.Do(s.change.before + "; push; mark fork main")
	if s.flow != trunk {
		w.Do("branch develop main")
		w.Remote.SetDefaultBranch("develop")
	}
	if s.flow == throughDevelop {
		w.Do("checkout develop; " + s.change.edit + "; push; checkout main; merge-commit develop")
	} else {
		w.Do(s.change.edit + "; push")
	}
	if s.change.released {
		w.Do("deploy dev; promote -e prod --converge --yes")
	}
	w.Do("mark merged desired/prod")
}

// run starts a writer, and returns its exit code.
func (e entry) run(w *enginetest.World, c writer) int {
	arguments := func(text string) []string {
		if strings.Contains(text, "UID") {
			_, rest, _ := strings.Cut(w.At("desired/prod").Files["units/spare.yaml"], "uid: ")
			text = strings.ReplaceAll(text, "UID", strings.Fields(rest)[0])
		}
		return strings.Fields(strings.ReplaceAll(text, "FIRST", w.Revision("first")))
	}
	if e == commandLine {
		return w.Command(arguments(c.command + " -e prod")...)
	}
	inputs := c.inputs + " environment=prod"
	if c.is("promote") {
		inputs = c.inputs + " to-environment=prod"
	}
	if e == namingJob {
		inputs += " source-branch=main"
	}
	return w.Job(arguments("operation=" + inputs)...)
}
