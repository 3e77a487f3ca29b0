package questions

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// habits are the ways in which teams differ.
type habits struct {
	// promotes is set if prod gets proven promotions from dev. Otherwise it deploys its documents.
	promotes bool
	// gitFlow makes develop the default branch. prod always runs main.
	gitFlow       bool
	leases, gated bool
}

// habitsOf returns the habits of a seed. Any four consecutive seeds combine promotions and git-flow in all ways.
func habitsOf(seed uint64, random *rand.Rand) habits {
	return habits{promotes: seed%2 == 1, gitFlow: seed/2%2 == 1, leases: random.IntN(3) == 0, gated: seed%5 == 0}
}

// A team runs the direct Units db, app and cache, of which app reads db, and the Stack shop.
type team struct {
	*enginetest.World
	habits
	cloud  *cloud
	random *rand.Rand
}

var (
	modules = []string{"db", "app", "cache", "shop"}
	units   = []string{"db", "app", "cache", "shop/api", "shop/web"}
)

// newTeam returns a team that has shipped two releases to prod, and has a third on main.
func newTeam(t *testing.T, seed uint64) *team {
	random := rand.New(rand.NewPCG(seed, 0))
	m := &team{World: enginetest.New(t), habits: habitsOf(seed, random), cloud: newCloud(), random: random}
	t.Logf("%+v", m.habits)
	m.connect()
	m.writeDocuments()
	m.merge()
	m.ship()
	m.release("v2")
	m.ship()
	m.Do("mark shipped HEAD")
	if m.gated {
		m.Do("set prod spec.changeGate pullRequest")
	}
	m.release("v3")
	return m
}

func (m *team) fork(t *testing.T, seed uint64) *team {
	fork := &team{World: m.Fork(t), habits: m.habits, cloud: m.cloud.fork(), random: rand.New(rand.NewPCG(seed, 0))}
	fork.connect()
	return fork
}

func (m *team) connect() {
	m.Configure = func(c *engine.Config) { c.Drivers = driver.NewRegistry(m.cloud) }
}

func (m *team) writeDocuments() {
	const documents = "unit ENV/db; unit ENV/app db; unit ENV/cache; stack ENV/shop"
	m.Do(strings.ReplaceAll(documents, "ENV", "prod"))
	if m.promotes {
		m.Do(strings.ReplaceAll(documents, "ENV", "dev") + "; set prod spec.policy.promote proven")
	} else {
		m.Do("unset prod spec.promotion")
	}
	if m.leases {
		m.Do(`set project spec.effectLease {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`)
	}
}

// release merges a version of db and of some other modules.
func (m *team) release(version string) {
	for _, module := range modules {
		if module == "db" || m.random.IntN(3) > 0 {
			m.Do("release " + module + " " + version)
		}
	}
	m.merge()
}

// merge pushes the worktree to main. With git-flow, develop is always ahead of that.
func (m *team) merge() {
	m.Do("push")
	if m.gitFlow {
		m.Do("checkout develop main; release cache unreleased; push; checkout main")
		m.Remote.SetDefaultBranch("develop")
	}
	if m.promotes {
		m.Do("converge -e dev --yes")
	}
}

// ship deploys main to prod.
func (m *team) ship() {
	if m.promotes {
		m.Do("promote -e prod --converge --yes")
	} else {
		m.Do("converge -e prod --yes")
	}
}

// publish makes main the desired state of prod, and deploys nothing.
func (m *team) publish() {
	if m.promotes {
		m.write("promote -e prod --yes")
	} else {
		m.write("apply -e prod --authored --yes")
	}
}

// write runs a command that changes the desired state of prod, and merges its pull request.
func (m *team) write(command string) {
	m.Do(command)
	if m.gated {
		m.Do("merge prod")
	}
}

// try runs a colleague's command, which may be refused.
func (m *team) try(command string) bool { return m.Command(strings.Fields(command)...) == 0 }

func pick[T any](m *team, choices []T) T { return choices[m.random.IntN(len(choices))] }

// An interference happens while a question waits for its answer. It returns a description.
type interference func(*team) string

func nothing(*team) string { return "nothing" }

func hotfixOf(module string) interference {
	return func(m *team) string {
		branch := fmt.Sprint("fix-", m.random.IntN(1e6))
		m.Do(fmt.Sprintf("checkout %s shipped; release %s %[1]s; push", branch, module))
		if m.promotes {
			command := "promote -e prod --converge --yes --allow-older-source --hotfix " + branch + " --unit " + module
			for i := 0; i < 3 && !m.try(command); i++ { // each dependency level needs its approval
				command += " --approve " + approvalCode.FindString(m.Output())
			}
		} else {
			m.try("converge -e prod --yes --allow-older-source --unit " + module)
		}
		m.Do("checkout main")
		return "a hotfix of " + module
	}
}

func rollback(m *team) string {
	module := pick(m, modules)
	m.try("rollback -e prod --to previous --reason incident --converge --yes --unit " + module)
	return "a rollback of " + module
}

func job(m *team) string {
	m.try("converge -e prod --yes")
	return "a job for main"
}

func manualEditOf(unit string) interference {
	return func(m *team) string {
		m.cloud.edit("prod/"+unit, "release", fmt.Sprint("manual-", m.random.IntN(1e6)))
		return "a manual edit of " + unit
	}
}

// strayResourceIn makes a plan grow, which leads to a later question.
func strayResourceIn(unit string) interference {
	return func(m *team) string {
		m.cloud.edit("prod/"+unit, "stray", "imported")
		return "a new resource in " + unit
	}
}

// desiredVersions identifies the files and settings of each Unit on the desired branch of prod. It omits those that are being deleted.
func (m *team) desiredVersions() map[string]string {
	versions := map[string]string{}
	for path, text := range m.At("desired/prod").Files {
		name, isUnit := resource.QualifiedNameOf(path, resource.UnitsPath)
		if !isUnit {
			continue
		}
		u, err := resource.DecodeUnit(path, []byte(text))
		m.Check(err)
		if u.Metadata.Deletion == nil {
			versions[name] = u.Source().InputHash
		}
	}
	return versions
}
