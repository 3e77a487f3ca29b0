package workflows

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
)

var firstSeed = flag.Uint64("seed", 1, "first seed of TestReadingJobsNeedNoRightToWrite")

const (
	bothChecks = "check(dev) check(prod)"
	promotion  = manual + "promote environment=prod"
)

// TestNewUnitReachesProd runs each job of the current workflow with the identity of its GitHub environment.
func TestNewUnitReachesProd(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	e := newEstate(t)
	orders := root{name: "orders", tool: "terraform", store: store{backend: "gcs"}}
	billing := root{name: "billing", tool: "opentofu", store: store{backend: "s3", workspaces: true}}

	e.write(orders, "v1")
	e.write(billing, "v1")
	e.play("git checkout --quiet -b change; push")
	e.wantJobs("pull_request", bothChecks, orders.creation("dev", "v1"), billing.creation("dev", "v1"), "uses an empty state")

	e.play("git checkout --quiet -B main; git push --quiet origin main")
	e.wantJobs("push", "route deploy-dev")
	e.wantLive(orders, "dev", "v1")
	e.wantLive(billing, "dev", "v1")

	// The policy of prod lets the second job deploy only the plan of the first.
	e.wantJobs(promotion, "route plan-promotion deploy-prod", "uses an empty state")
	e.drift(orders, "prod", "v1")
	e.drift(billing, "prod", "v1")
	e.wantJobs("schedule", "check(dev) check(prod):failed route", "RESULT CLEAN: 2/2", "RESULT DRIFT: billing, orders",
		orders.update("prod", "edited", "v1"), billing.update("prod", "edited", "v1"))
}

// TestReadingJobsNeedNoRightToWrite checks that the jobs of NAME-plan pass and show every change, whichever tool and backend a Unit has
// and whether it is new or deployed.
func TestReadingJobsNeedNoRightToWrite(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for i := range hosttest.Sized[uint64](t, 1, 1, 8) {
		seed := *firstSeed + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			e := newEstate(t)
			deployed, added := drawRoots(rand.New(rand.NewPCG(seed, 0)))
			// dev runs v2 of all deployed roots, and prod v1 of the first.
			e.deploy(deployed[:1], "v1")
			e.play("PROJECT=proven; release", e.bucket.Env(backendtest.Deployer)...)
			e.deploy(deployed, "v2")

			want := []string{deployed[0].update("prod", "v1", "v2")}
			for _, r := range deployed[1:] {
				want = append(want, r.creation("prod", "v2"))
			}
			e.wantJobs(manual+"plan-promotion environment=prod", "route plan-promotion", want...)

			want = e.changeAll(deployed, added)
			e.wantJobs("pull_request", bothChecks, want...)

			e.play("git checkout --quiet main")
			want = []string{"RESULT DRIFT: old0, old1, old2, old3", "RESULT CLEAN: 1/1"}
			for _, r := range deployed {
				e.drift(r, "dev", "v2")
				want = append(want, r.update("dev", "edited", "v2"))
			}
			e.wantJobs("schedule", "check(dev):failed check(prod) route", want...) // drift fails its job
		})
	}
}

// drawRoots returns roots to deploy, and roots for a pull request to add. Each store has one of both, with different tools. One of the
// deployed roots is a Terragrunt unit. The pull request also adds two Terragrunt units, of which one reads the other.
func drawRoots(random *rand.Rand) (deployed, added []root) {
	stores := []store{{"s3", false}, {"s3", true}, {"gcs", false}, {"gcs", true}}
	random.Shuffle(len(stores), func(i, j int) { stores[i], stores[j] = stores[j], stores[i] })
	tools := []string{"terraform", "opentofu"}
	offset := random.IntN(len(tools))
	for i, s := range stores {
		deployed = append(deployed, root{name: fmt.Sprint("old", i), tool: tools[(i+offset)%2], store: s})
		added = append(added, root{name: fmt.Sprint("new", i), tool: tools[(i+offset+1)%2], store: s})
	}
	deployed[random.IntN(len(deployed))].terragrunt = true

	// Only s3 without workspaces reads a missing state without creating it.
	creating := slices.IndexFunc(added, func(r root) bool { return r.store != store{"s3", false} })
	added[creating].terragrunt = true
	added[creating].generates = random.IntN(2) == 0
	consumer := added[creating]
	consumer.name, consumer.dependency, consumer.generates = "consumer", consumer.name, !consumer.generates
	return deployed, append(added, consumer)
}

// deploy deploys a version of the roots to dev.
func (e *estate) deploy(roots []root, version string) {
	for _, r := range roots {
		e.write(r, version)
	}
	e.play("push; converge dev", e.bucket.Env(backendtest.Deployer)...)
}

// changeAll pushes a branch that removes every second deployed root, changes the others, and adds roots. It returns the lines that its plan
// must have.
func (e *estate) changeAll(deployed, added []root) (lines []string) {
	for i, r := range deployed {
		if i%2 == 0 {
			e.write(r, "v3")
			lines = append(lines, r.update("dev", "v2", "v3"))
			continue
		}
		for _, environment := range estateEnvironments {
			check(e.t, os.Remove(e.path("clone/"+r.file(environment))))
		}
		lines = append(lines, r.destruction())
	}
	for _, r := range added {
		e.write(r, "v1")
		lines = append(lines, r.creation("dev", "v1"))
		if r.dependency != "" {
			lines = append(lines, `+ upstream = "reads `+r.dependency+`"`)
		}
	}
	e.play("git checkout --quiet -b change; push")
	return lines
}
