package questions

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

// A cloud is the simulated infrastructure and its driver. A Unit has a resource for its file "release" and one for its variable "input".
// Its output is an ID that each new release generates, so its consumers are planned with unknown values.
type cloud struct {
	drivertest.Stub
	mu     sync.Mutex
	live   map[string]resources // by "environment/unit"
	ids    map[string]string
	serial int
	made   []change
}

// resources are the values of a Unit's resources by address. They are replaced as a whole, never edited.
type resources map[string]string

// A change gives a resource another value. An empty value stands for a missing resource.
type change struct{ unit, address, before, after string }

const unknown = "(unknown)"

// String returns the change's line in a plan.
func (c change) String() string {
	return fmt.Sprintf("%s.%s: %q -> %q", c.unit, c.address, c.before, c.after)
}

func newCloud() *cloud { return &cloud{live: map[string]resources{}, ids: map[string]string{}} }

func (c *cloud) fork() *cloud {
	c.mu.Lock()
	defer c.mu.Unlock()
	return &cloud{live: maps.Clone(c.live), ids: maps.Clone(c.ids), serial: c.serial}
}

// takeChanges returns the changes since its last call.
func (c *cloud) takeChanges() []change {
	c.mu.Lock()
	defer c.mu.Unlock()
	made := c.made
	c.made = nil
	return made
}

// edit sets a resource outside of gitopsctr.
func (c *cloud) edit(unit, address, value string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	edited := resources{}
	maps.Copy(edited, c.live[unit])
	edited[address] = value
	c.live[unit] = edited
}

func (*cloud) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true}
}

func (c *cloud) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	want, err := declared(u)
	if err != nil {
		return driver.Plan{}, err
	}
	return c.plan(ctx, u, want)
}

func (c *cloud) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return c.plan(ctx, u, nil)
}

func (c *cloud) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	plan, err := c.Plan(ctx, u)
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes}, err
}

func (c *cloud) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	want, err := declared(u)
	if err != nil {
		return driver.Result{}, err
	}
	changes, err := c.apply(ctx, u, want)
	_, id := c.compare(u, want)
	source := u.Spec.Get("source")
	applied := document.NewMap().With("sourceRevision", source.Get("revision")).With("path", source.Get("path"))
	return driver.Result{Changes: changes, Result: document.NewMap().With("applied", applied).With("outputs", outputs(id))}, err
}

func (c *cloud) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	_, err := c.apply(ctx, u, nil)
	return nil, err
}

func (c *cloud) plan(ctx context.Context, u driver.Unit, want resources) (driver.Plan, error) {
	changes, id := c.compare(u, want)
	p := proposalOf(changes)
	plan := driver.Plan{Changes: p.Changes, Text: p.Text, Outputs: outputs(cmp.Or(id, expression.Placeholder))}
	if !u.IsReviewed() {
		return plan, nil
	}
	return plan, u.Reviewer.Review(ctx, p)
}

func (c *cloud) apply(ctx context.Context, u driver.Unit, want resources) (driver.Changes, error) {
	plan, err := c.plan(ctx, u, want)
	if err != nil || !plan.Changes.Any() {
		return plan.Changes, err
	}
	if err := u.BeginChange(ctx, driver.Change{Step: "apply"}); err != nil {
		return plan.Changes, err
	}
	changes, id := c.compare(u, want)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.serial++
	c.ids[keyOf(u)] = cmp.Or(id, fmt.Sprint("id-", c.serial))
	c.live[keyOf(u)] = want
	c.made = append(c.made, changes...)
	return plan.Changes, nil
}

// compare returns the changes that lead to the wanted resources, and the Unit's ID if they keep it.
func (c *cloud) compare(u driver.Unit, want resources) (changes []change, id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	live := c.live[keyOf(u)]
	for _, address := range []string{"release", "input", "stray"} {
		if live[address] != want[address] {
			changes = append(changes, change{keyOf(u), address, live[address], want[address]})
		}
	}
	if live["release"] != want["release"] {
		return changes, ""
	}
	return changes, c.ids[keyOf(u)]
}

func keyOf(u driver.Unit) string { return u.Environment + "/" + u.QualifiedName }

func outputs(id string) *document.Node {
	return document.NewMap().With("release", document.NewString(id))
}

func declared(u driver.Unit) (resources, error) {
	release, err := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), "release"))
	want := resources{"release": string(release), "input": u.Spec.Path("terraform", "variables", "input").Str()}
	if slices.Contains(u.Unknown, "/terraform/variables/input") {
		want["input"] = unknown
	}
	return want, err
}

func proposalOf(changes []change) (p driver.Proposal) {
	for _, c := range changes {
		r := changeset.Resource{Address: c.address, Before: attributes(c.before), After: attributes(c.after)}
		switch {
		case c.before == "":
			r.Action = changeset.Create
			p.Changes.Create++
		case c.after == "":
			r.Action = changeset.Destroy
			p.Changes.Destroy++
		default:
			r.Action = changeset.Update
			p.Changes.Update++
		}
		p.Resources = append(p.Resources, r)
		p.Text += c.String() + "\n"
	}
	return p
}

func attributes(value string) changeset.Value {
	switch value {
	case "":
		return changeset.Value{}
	case unknown:
		return changeset.Object(map[string]changeset.Value{"value": changeset.Unknown()})
	}
	return changeset.Object(map[string]changeset.Value{"value": changeset.String(value)})
}
