package model

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// proposals has, for each operation, a function that prepares a gated dev and returns a command that proposes it.
var proposals = map[publish.Operation]func(w *world) command{
	publish.Apply: func(w *world) command {
		w.release("app", "v2")
		return w.deploy()
	},
	publish.StackProgress: func(w *world) command {
		w.release("shop", "v1")
		w.merge(w.must(w.deploy()))
		return convergeIn("dev")
	},
	publish.Promote: (*world).promote,
	publish.RollBack: func(w *world) command {
		good := w.head(desiredRef("dev")).Revision()
		w.release("app", "v2")
		w.settle(w.deploy())
		return rollBack("dev", good)
	},
	publish.Delete: func(*world) command { return remove(deletion.Request{Name: "app"}) },
	publish.Orphan: func(*world) command { return remove(deletion.Request{Name: "app", KeepResources: true}) },
	publish.CancelDeletion: func(w *world) command {
		w.merge(w.must(remove(deletion.Request{Name: "app"})))
		return remove(deletion.Request{Name: "app", Cancel: true})
	},
	publish.RecoverOpaque: func(w *world) command {
		return call((*engine.Engine).RecoverOpaqueUnit, deletion.RecoverOpaqueRequest{Target: target("dev"), Unit: "app",
			UID: w.makeOpaque("app", ""), SourceRevision: w.head("main").Revision()})
	},
	publish.ResolveOpaque: func(w *world) command {
		uid := w.makeOpaque("app", "  unknown: field\n")
		w.merge(w.must(remove(deletion.Request{Name: "app", UID: uid})))
		return call((*engine.Engine).ResolveOpaqueUnit,
			deletion.ResolveOpaqueRequest{Target: target("dev"), Unit: "app", UID: uid, Generation: 1, Reason: "removed"})
	},
}

// makeOpaque turns a Unit into an opaque cleanup root, with a suffix added to its document, and returns its UID.
func (w *world) makeOpaque(name, suffix string) string {
	u := w.state("dev").Unit(name)
	data, err := w.head(desiredRef("dev")).ReadFile(u.Path)
	w.check(err)
	root := fmt.Sprintf("schema: 1\nkind: OpaqueCleanupRoot\nmetadata: {name: %s, uid: %s}\npayload:\n  %s",
		name, u.Metadata.UID, strings.ReplaceAll(string(data)+suffix, "\n", "\n  "))
	w.push(desiredRef("dev"), gitstate.Edit{Path: u.Path, Delete: true},
		gitstate.Edit{Path: resource.CleanupPath + "/" + name + ".yaml", Content: []byte(root)})
	return u.Metadata.UID
}

func (w *world) checkCandidate(p publish.Publication) error {
	heads := w.remote.Branches()
	w.checkOut(p.CandidateRef)
	return w.start(func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		return operation.Outcome{}, e.CheckCandidate(ctx, changegate.CandidateCheck{Head: heads[p.CandidateRef], Base: heads[p.TargetRef]})
	}, fault{}).err
}

func TestEveryOperationPassesCheckCandidate(t *testing.T) {
	t.Parallel()
	for _, name := range publish.Operations() {
		t.Run(string(name), func(t *testing.T) {
			t.Parallel()
			if proposals[name] == nil {
				t.Fatal("add this operation to proposals")
			}
			w, _ := deployed(t, settings{leases: true, devGate: true, prodGate: true}, "net", "app")
			p := w.must(proposals[name](w)).Publication
			w.check(w.checkCandidate(p))

			proposed := w.at(p.Revision)
			tree, err := w.git.Committer.BuildTree(proposed, []gitstate.Edit{{Path: "smuggled", Content: []byte("x")}})
			w.check(err)
			edited, err := w.git.Committer.Commit(t.Context(), tree, proposed.Parents(), proposed.Message())
			w.check(err)
			p.CandidateRef = "edited"
			_, err = w.git.Publisher.Publish(t.Context(), p.CandidateRef, edited.Revision(), "")
			w.check(err)
			var refused *changegate.CandidateContentError
			if err := w.checkCandidate(p); !errors.As(err, &refused) {
				t.Errorf("want an edited candidate to be refused, got %v", err)
			}
		})
	}
}

func TestPromotionWithoutUnitChangesAsksForNoReview(t *testing.T) {
	t.Parallel()
	for _, covers := range apply.GateCoverings() {
		t.Run(covers, func(t *testing.T) {
			t.Parallel()
			w, _ := deployed(t, settings{prodGate: true}, "net", "app")
			// promote commits a file, deploys dev, promotes it and returns the open pull requests.
			promote := func(file, text string) []string {
				w.extra[file] = text
				w.commit()
				w.must(w.deploy())
				w.must(call((*engine.Engine).Promote, promote.Request{From: "dev", To: "prod", Authored: true,
					SpecificationRevision: w.head("main").Revision(), GateCovers: covers}))
				return w.candidates("prod")
			}
			open := promote("deployment/environments/prod/stacks/shop.yaml", stack("v1"))
			for _, step := range []struct {
				name, file, text string
				replaces         bool
			}{
				{"the README", "README.md", "a", false},
				{"a Unit that only dev has", "deployment/environments/dev/units/cron.yaml", unit("cron", "v1", ""), false},
				{"the module", "module/main.tf", "# changed", true},
				{"a value that a waiting Unit promotes", "deployment/environments/dev/units/app.yaml", unit("app", "v2", "net"), true},
				{"the document of a waiting Unit", "deployment/environments/prod/units/app.yaml", unit("app", "v9", "net"), true},
			} {
				now := promote(step.file, step.text)
				if len(now) != 1 || slices.Equal(now, open) == step.replaces {
					t.Fatalf("a change of %s: want replaced=%t, got %v after %v", step.name, step.replaces, now, open)
				}
				open = now
			}
			w.settle(w.promote(), convergeIn("prod"))
			if open := promote("README.md", "b"); len(open) > 0 {
				t.Errorf("a README commit opened %v", open)
			}
		})
	}
}
