package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/deletion"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestDeleteUnit(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an environment without a desired state",
			Refuses: "delete unit app -e prod --yes",
			Says:    "environment prod has no desired state",
			Allows:  "delete unit app -e dev --yes; deploy dev --authored=false; live dev/app none",
		}, {
			Name:    "an unknown Unit",
			Refuses: "delete unit ap -e dev --yes",
			Says:    `environment dev has no Unit "ap"`,
			Allows:  "delete unit app -e dev --yes",
		}, {
			Name:    "another Unit of that name",
			Refuses: "delete unit app -e dev --uid d1-other",
			Says:    "has the UID ${uid dev/app}, not d1-other",
			Allows:  "delete unit app -e dev --uid ${uid dev/app}",
		}, {
			Name:    "a candidate ref without a gate",
			Refuses: "delete unit app -e dev --yes --candidate-ref review",
			Says:    "environment dev has no change gate",
			Allows: `set dev spec.changeGate pullRequest; push; delete unit app -e dev --yes --candidate-ref review
				at desired/dev review~`,
		}, {
			Name:    "a branch that only the checkout names",
			Given:   "branch copy desired/dev; set dev spec.refs.desired copy",
			Refuses: "delete unit app -e dev --yes",
			Says:    "copy…main",
			Allows:  "delete unit app -e dev --yes --dry-run",
		}, {
			Name:    "a Unit that is being renamed",
			Given:   "rename dev/app web; replace dev/web /state/dev/app /state/dev/web",
			Refuses: "delete unit app -e dev --yes",
			Says:    "web takes over its resources with movedFrom",
			Allows:  "unset dev/web spec.movedFrom; delete unit app -e dev --yes",
		}, {
			Name:    "a Unit that is being renamed, and keeps its state",
			Given:   "rename dev/app web; push",
			Refuses: "delete unit app -e dev --yes",
			Says:    "web takes over its resources with movedFrom",
			Allows:  "deploy dev; delete unit web -e dev --yes",
		}, {
			Name:    "a state that another Unit uses",
			Given:   "checkout desired/dev; replace units/db.yaml /state/dev/db /state/dev/app; push; checkout main",
			Refuses: "delete unit app -e dev --yes",
			Says:    "Unit db of environment dev",
			Allows:  "delete unit app -e dev --yes --keep-resources; live dev/app v1 input=v1",
		}, {
			Name:    "a marked Unit that was edited",
			Given:   "delete unit app -e dev --yes; checkout desired/dev; var units/app.yaml size 2; push; checkout main",
			Refuses: "delete unit app -e dev --yes --keep-resources",
			Says:    "marked for deletion",
			Allows:  "branch desired/dev desired/dev~; delete unit app -e dev --yes --keep-resources",
		}, {
			Name:    "a manual teardown without a mark",
			Refuses: "delete unit app -e dev --torn-down-by-hand --yes",
			Says:    "Unit app is not marked for deletion",
			Allows:  "delete unit app -e dev --yes; delete unit app -e dev --torn-down-by-hand --yes; live dev/app v1 input=v1",
		}, {
			Name:   "a manual teardown after another run has withdrawn the mark",
			Given:  "delete unit app -e dev --yes; mark marked desired/dev; delete unit app -e dev --cancel --yes; lock dev/db; race desired/dev marked",
			Blocks: "delete unit app -e dev --torn-down-by-hand --yes",
			Says:   "Unit app: ",
			Then:   "show observed/dev; omits teardown",
			Allows: "delete unit app -e dev --yes; delete unit app -e dev --torn-down-by-hand --yes",
		}, {
			Name:    "a manual teardown of a producer",
			Given:   "delete unit db -e dev --yes",
			Refuses: "delete unit db -e dev --torn-down-by-hand --yes",
			Says:    "Unit db is still needed by app",
			Allows:  "delete unit app -e dev --yes --keep-resources; delete unit db -e dev --torn-down-by-hand --yes",
		}, {
			Name:    "a manual teardown on a copy of the desired branch",
			Given:   "delete unit app -e dev --yes; branch copy desired/dev",
			Refuses: "delete unit app -e dev --torn-down-by-hand --yes --desired-ref copy",
			Says:    "copy",
			Allows:  "delete unit app -e dev --torn-down-by-hand --yes",
		}, {
			Name:    "keeping resources on a copy of the desired branch",
			Given:   "branch copy desired/dev",
			Refuses: "delete unit app -e dev --yes --keep-resources --desired-ref copy",
			Says:    "copy",
			Allows:  "delete unit app -e dev --yes --keep-resources",
		}},
	}.Run(t)
}

func TestDeleteRemoved(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; tag old; unit dev/app; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a checkout from before a Unit was added",
			Given:   "checkout main old",
			Refuses: "delete removed -e dev --yes",
			Says:    "does not contain the deployed commit",
			Allows:  "checkout main; remove dev/app; push; delete removed -e dev --yes; deploy dev; live dev/app none; live dev/db v1",
		}, {
			Name:    "a state that another Unit uses",
			Given:   "checkout desired/dev; replace units/db.yaml /state/dev/db /state/dev/app; push; checkout main; remove dev/app; push",
			Refuses: "delete removed -e dev --yes",
			Says:    "Unit db of environment dev",
			Allows:  "branch desired/dev desired/dev~; delete removed -e dev --yes",
		}, {
			Name:   "a Unit that is being renamed",
			Given:  "rename dev/app web; push",
			Skips:  "delete removed -e dev --yes",
			Says:   "is being renamed",
			Allows: "remove dev/web; push; delete removed -e dev --yes; deploy dev; live dev/app none",
		}},
	}.Run(t)
}

func TestDeleteStack(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an unknown Stack",
			Refuses: "delete stack blog -e dev --yes",
			Says:    `environment dev has no Stack "blog"`,
			Allows:  "delete stack shop -e dev --yes; deploy dev --authored=false; live dev/shop/api none",
		}, {
			Name:    "another Stack of that name",
			Refuses: "delete stack shop -e dev --uid d1-other",
			Says:    "has the UID ${uid dev/shop}, not d1-other",
			Allows:  "delete stack shop -e dev --uid ${uid dev/shop}",
		}, {
			Name:    "one Unit of a Stack",
			Refuses: "delete unit shop/web -e dev --yes --keep-resources",
			Says:    "Unit shop/web belongs to the Stack shop",
			Allows: `delete stack shop -e dev --yes; delete unit shop/web -e dev --yes --keep-resources; deploy dev --authored=false
				live dev/shop/api none; live dev/shop/web v1 input=v1`,
		}, {
			Name:    "the manual teardown of one Unit of a Stack",
			Refuses: "delete unit shop/web -e dev --yes --torn-down-by-hand",
			Says:    "Unit shop/web belongs to the Stack shop",
			Allows: `delete stack shop -e dev --yes; delete unit shop/web -e dev --yes --torn-down-by-hand; deploy dev --authored=false
				live dev/shop/api none; live dev/shop/web v1 input=v1`,
		}, {
			Name:    "a Stack that is being renamed",
			Given:   "rename dev/shop store",
			Refuses: "delete stack shop -e dev --yes",
			Says:    "store takes over its resources with movedFrom",
			Allows:  "remove dev/store; delete stack shop -e dev --yes",
		}},
	}.Run(t)
}

// The command line has no such flag, but the Action has the input.
func TestTemplateHasNoResourcesToKeep(t *testing.T) {
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do("stack dev/shop; deploy dev; mark before desired/dev")
	request := deletion.Request{Target: environment.Target{Environment: "dev"}, Kind: "StackTemplate", Name: "service", KeepResources: true}
	_, err := w.Engine().Delete(t.Context(), request)
	if want := "a StackTemplate has no resources"; !strings.Contains(fmt.Sprint(err), want) {
		t.Fatalf("want %q, got %v", want, err)
	}
	w.Do("at desired/dev before; delete stack shop -e dev --yes --keep-resources; live dev/shop/api v1")
}

func TestCancelDeletion(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; stack dev/shop; deploy dev; delete unit db -e dev --yes; delete stack shop -e dev --yes
			mark marked desired/dev`,
		Rows: []enginetest.Row{{
			Name:    "a finished deletion",
			Given:   "reconcile -e dev --unit db",
			Refuses: "delete unit db -e dev --yes --cancel",
			Says:    `environment dev has no Unit "db"…if its deletion has finished`,
			Allows:  "delete stack shop -e dev --yes --cancel; deploy dev --authored=false; live dev/shop/api v1",
		}, {
			Name:    "another Unit of that name",
			Refuses: "delete unit db -e dev --cancel --uid d1-other",
			Says:    "Unit db has the UID ${uid dev/db}, not d1-other",
			Allows:  "delete unit db -e dev --cancel --uid ${uid dev/db}; deploy dev --authored=false; live dev/db v1",
		}, {
			Name:    "one Unit of a deleted Stack",
			Refuses: "delete unit shop/api -e dev --yes --cancel",
			Says:    "shop/api is being deleted with its Stack",
			Allows:  "delete stack shop -e dev --yes --cancel",
		}, {
			Name:    "a Unit that is torn down but not finalized",
			Given:   "reconcile -e dev --unit db; branch desired/dev marked",
			Refuses: "delete unit db -e dev --yes --cancel",
			Says:    "db is already torn down",
			Allows:  "delete stack shop -e dev --yes --cancel",
		}, {
			Name:    "a Stack that has lost a Unit",
			Given:   "reconcile -e dev --unit shop/web",
			Refuses: "delete stack shop -e dev --yes --cancel",
			Says:    "shop/web is already torn down",
			Allows:  "delete unit db -e dev --yes --cancel",
		}, {
			Name:    "a marked Unit that was edited",
			Given:   "checkout desired/dev; var units/db.yaml size 2; push; checkout main",
			Refuses: "delete unit db -e dev --yes --cancel",
			Says:    "marked for deletion",
			Allows:  "branch desired/dev marked; delete unit db -e dev --yes --cancel",
		}},
	}.Run(t)
}
