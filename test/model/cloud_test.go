package model

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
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
	// generated are the values that each Unit's objects were given, and used those of its producer that it was deployed with.
	generated, used map[string]credentials
	serial          int
	// tested describes app as smoke saw it last, and destroyed lists the Units whose teardown has started.
	tested    string
	destroyed []string
	// readsFiles makes the file version in a Unit's directory part of its value.
	readsFiles bool
}

// credentials cannot be derived from a document. The ID is a recorded output, and is new whenever the first object is replaced.
// The password is not recorded: consumers read it from the cloud, as terraform_remote_state does.
type credentials struct{ id, password string }

func newCloud() *cloud {
	return &cloud{live: map[string][2]string{}, locked: map[string]bool{}, generated: map[string]credentials{}, used: map[string]credentials{}}
}

func (c *cloud) credentials(key string) (generated, used credentials) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.generated[key], c.used[key]
}

// configure stores the inputs of a Unit, and generates the values that replace names.
func (c *cloud) configure(key string, used credentials, replace []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.serial++
	own := c.generated[key]
	if slices.Contains(replace, "id") {
		own.id = fmt.Sprint("id-", c.serial)
	}
	if slices.Contains(replace, "password") {
		own.password = fmt.Sprint("password-", c.serial)
	}
	c.generated[key], c.used[key] = own, used
}

// producers maps each consumer to its producer.
var producers = map[string]string{"app": "net", "edge": "app", "shop/web": "shop/db"}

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

// failsIn returns the prefix of a file with which a Unit fails in one environment.
func failsIn(env string) string { return "fails-in-" + env }

// toolOutput stands for the text of a tool's error, which must never reach Git.
const toolOutput = "raw tool output"

// A simulator is the driver of one job.
type simulator struct {
	drivertest.Stub
	cloud    *cloud
	job      *job
	deferred string
}

func (simulator) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, Replaces: true}
}

// Plan finds changes only in the environment shared, whose planned outputs reach the reviews of other environments.
func (s simulator) Plan(_ context.Context, u driver.Unit) (driver.Plan, error) {
	value := valueOf(u.Spec)
	if u.Environment != "shared" || s.cloud.values()["shared/"+u.QualifiedName][1] == value {
		return driver.Plan{}, nil
	}
	return driver.Plan{Changes: driver.Changes{Update: 2}, Outputs: document.NewMap(document.NewField("value", document.NewString(value)))}, nil
}

func (s simulator) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	source, value := u.Spec.Get("source"), valueOf(u.Spec)
	if s.cloud.readsFiles {
		file, err := os.ReadFile(filepath.Join(u.Checkout.Dir, source.Get("path").Str(), "version"))
		if err != nil {
			return driver.Result{}, err
		}
		if strings.HasPrefix(string(file), failsIn(u.Environment)) {
			return driver.Result{}, &driver.Error{Op: "plan", Detail: toolOutput}
		}
		value = strings.Replace(value, "(", "+"+string(file)+"(", 1)
	}
	id, changes, err := s.change(ctx, u, "update", value)
	if image := u.Spec.Path("terraform", "variables", "image").Str(); image != "" && err == nil {
		s.cloud.set(imageKey(u.Environment, u.QualifiedName), 0, image)
	}
	if err == nil && u.QualifiedName == "smoke" {
		err = s.job.step("test", s.cloud.test)
	}
	return driver.Result{Deferred: s.deferred, Changes: changes, Result: document.NewMap(
		document.NewField("applied", document.NewMap(
			document.NewField("sourceRevision", source.Get("revision")), document.NewField("path", source.Get("path")))),
		document.NewField("outputs", document.NewMap(document.NewField("value", document.NewString(value+s.job.outputSuffix)),
			document.NewField("id", document.NewString(id)))),
	)}, err
}

func (s simulator) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	s.cloud.noteDestroyed(identity(u.QualifiedName))
	_, _, err := s.change(ctx, u, "destroy", "")
	return nil, err
}

// change sets both objects of a Unit and returns its ID. Like Terraform, it announces nothing if there is nothing to change.
func (s simulator) change(ctx context.Context, u driver.Unit, action, value string) (id string, changes driver.Changes, err error) {
	step := func(name string, do func()) error {
		if err := errors.Join(s.job.step(name+" "+u.QualifiedName, do), ctx.Err()); err != nil {
			return &driver.Error{Op: name, Detail: toolOutput, Err: err}
		}
		return nil
	}
	if err := step("plan", func() {}); err != nil {
		return "", changes, err
	}
	key := u.Environment + "/" + identity(u.QualifiedName)
	if !s.cloud.setLocked(key, true) {
		return "", changes, &driver.Error{Op: "lock the state", Detail: "another run holds the lock"}
	}
	own, used := s.cloud.credentials(key)
	inputs, _ := s.cloud.credentials(u.Environment + "/" + producers[identity(u.QualifiedName)])
	inputs.id = u.Spec.Path("terraform", "variables", "id").Str()
	live, replace := s.cloud.values()[key], slices.Clone(u.Mode.Replace)
	if live[0] != value {
		replace = append(replace, "id")
	}
	if live[1] == value && used == inputs && len(replace) == 0 {
		s.cloud.setLocked(key, false)
		return own.id, changes, step("output", func() {})
	}
	defer s.cloud.setLocked(key, false)
	change := driver.Change{Step: action, Inventory: []string{versionOf(u.Spec)}, UnrecordedOutputs: slices.Contains(replace, "password")}
	if err := u.BeginChange(ctx, change); err != nil {
		return "", changes, err
	}
	for object, name := range []string{"first", "second"} {
		if err := step(name, func() {
			s.cloud.set(key, object, value)
			if object == 0 {
				s.cloud.configure(key, inputs, replace)
			}
			u.Changed(driver.ResourceChange{Action: action, Address: name})
		}); err != nil {
			return "", changes, err
		}
	}
	own, _ = s.cloud.credentials(key)
	return own.id, driver.Changes{Update: 2}, nil
}
