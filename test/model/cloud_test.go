package model

import (
	"context"
	"errors"
	"maps"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

// A cloud is the simulated infrastructure. Each Unit manages two objects, so that a run can stop between them.
type cloud struct {
	mu sync.Mutex
	// live are the values of the objects by "environment/unit"; "" is an object that does not exist.
	live map[string][2]string
	// locked stands for Terraform's state lock.
	locked map[string]bool
}

func (c *cloud) values() map[string][2]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.live)
}

func (c *cloud) set(key string, object int, value string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	objects := c.live[key]
	objects[object] = value
	if c.live[key] = objects; objects == [2]string{} {
		delete(c.live, key)
	}
}

// setLocked reports whether it changed the lock.
func (c *cloud) setLocked(key string, locked bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	was := c.locked[key]
	c.locked[key] = locked
	return was != locked
}

// valueOf is the live value that a desired spec asks for.
func valueOf(spec *document.Node) string {
	return versionOf(spec) + "(" + spec.Path("terraform", "variables", "input").Str() + ")"
}

func versionOf(spec *document.Node) string {
	return spec.Path("terraform", "variables", "version").Str()
}

// toolOutput stands for the text of a tool's error, which must never reach Git.
const toolOutput = "raw tool output"

// A simulator is the driver of one job.
type simulator struct {
	drivertest.Stub
	cloud *cloud
	job   *job
}

func (simulator) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true}
}

func (s simulator) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	source, value := u.Spec.Get("source"), valueOf(u.Spec)
	return driver.Result{Result: document.NewMap(
		document.NewField("applied", document.NewMap(
			document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))),
		document.NewField("outputs", document.NewMap(document.NewField("value", document.NewString(value+s.job.outputSuffix)))),
	)}, s.change(ctx, u, "update", value)
}

func (s simulator) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	return nil, s.change(ctx, u, "destroy", "")
}

// change sets both objects of a Unit. Like Terraform, it announces nothing if there is nothing to change.
func (s simulator) change(ctx context.Context, u driver.Unit, action, value string) error {
	step := func(name string, do func()) error {
		if err := errors.Join(s.job.step(name+" "+u.QualifiedName, do), ctx.Err()); err != nil {
			return &driver.Error{Op: name, Detail: toolOutput, Err: err}
		}
		return nil
	}
	if err := step("plan", func() {}); err != nil {
		return err
	}
	key := u.Environment + "/" + u.QualifiedName
	if !s.cloud.setLocked(key, true) {
		return &driver.Error{Op: "lock the state", Detail: "another run holds the lock"}
	}
	if s.cloud.values()[key] == [2]string{value, value} {
		s.cloud.setLocked(key, false)
		return step("output", func() {})
	}
	defer s.cloud.setLocked(key, false)
	if err := u.BeginChange(ctx, driver.Change{Step: action, Inventory: []string{versionOf(u.Spec)}}); err != nil {
		return err
	}
	for object, name := range []string{"first", "second"} {
		if err := step(name, func() {
			s.cloud.set(key, object, value)
			u.Changed(driver.ResourceChange{Action: action, Address: name})
		}); err != nil {
			return err
		}
	}
	return nil
}
