package enginetest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// A simulator deploys Terraform Units to a cloud. A Unit has one resource for its file "release" and one for each variable, so removing
// a variable destroys a resource. Its name is its type, and only "disk" holds data. The value "caller" names the identity that runs the tool.
// The capabilities and the analysis are those of the real driver.
type simulator struct {
	driver.Driver
	driver.VersionLocker
	driver.ModuleReader
	cloud *cloud
}

func newSimulator(c *cloud) simulator {
	tool := terraform.New(terraform.Options{})
	return simulator{Driver: tool, VersionLocker: tool, ModuleReader: tool, cloud: c}
}

// statePrefix precedes the cloud's key in a backend path.
const statePrefix = "/state/"

func stateOf(u driver.Unit) string {
	if u.Spec.Get("terraform").Has("terragrunt") { // its document has no backend
		return u.Environment + "/" + u.QualifiedName
	}
	return strings.TrimPrefix(u.Spec.Path("terraform", "backend", "path").Str(), statePrefix)
}

func (s simulator) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	want, err := declared(u)
	if err != nil {
		return driver.Plan{}, err
	}
	changes, err := s.propose(ctx, u, want)
	return driver.Plan{Changes: changes, Outputs: outputs(u, want)}, err
}

func (s simulator) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	want, err := declared(u)
	if err != nil {
		return driver.Result{}, err
	}
	changes, err := s.change(ctx, u, want)
	source := u.Spec.Get("source")
	applied := document.NewMap().With("sourceRevision", source.Get("revision")).With("path", source.Get("path"))
	return driver.Result{Changes: changes, Result: document.NewMap().With("applied", applied).With("outputs", outputs(u, want))}, err
}

func (s simulator) Verify(_ context.Context, u driver.Unit) (driver.Drift, error) {
	want, err := declared(u)
	p := difference(s.cloud.get(stateOf(u)), want)
	return driver.Drift{Drifted: p.Changes.Any(), Changes: p.Changes, CallerValues: p.CallerValues}, err
}

func (s simulator) ReadOutputs(_ context.Context, u driver.Unit) (*document.Node, error) {
	return outputs(u, s.cloud.get(stateOf(u))), nil
}

func (s simulator) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	changes, err := s.propose(ctx, u, nil)
	return driver.Plan{Changes: changes}, err
}

func (s simulator) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	_, err := s.change(ctx, u, nil)
	return nil, err
}

// propose submits the plan that leads to the wanted resources for review.
func (s simulator) propose(ctx context.Context, u driver.Unit, want resources) (driver.Changes, error) {
	p := difference(s.cloud.get(stateOf(u)), want)
	return p.Changes, u.Reviewer.Review(ctx, p)
}

func (s simulator) change(ctx context.Context, u driver.Unit, want resources) (changes driver.Changes, err error) {
	defer func() {
		s.cloud.recordStart(Start{Unit: stateOf(u), Release: want[release], Resources: want, Succeeded: err == nil})
	}()
	if changes, err = s.propose(ctx, u, want); err != nil {
		return changes, err
	}
	s.cloud.recordRun(stateOf(u))
	if !changes.Any() {
		return changes, nil
	}
	if err := u.BeginChange(ctx, driver.Change{Step: "apply", Planned: changes}); err != nil {
		return changes, err
	}
	if err := s.cloud.inject(stateOf(u), "apply"); err != nil {
		return changes, err
	}
	s.cloud.set(stateOf(u), want)
	return changes, nil
}

// declared returns the resources that a Unit asks for.
func declared(u driver.Unit) (resources, error) {
	version, err := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), release))
	want := resources{release: string(version)}
	if variables := u.Spec.Path("terraform", "variables"); variables != nil {
		for _, f := range variables.Fields() {
			want[f.Key] = fmt.Sprint(f.Value.Any())
		}
	}
	if image, _, ok := strings.Cut(want["image"], "@"); ok {
		want["image"] = strings.TrimPrefix(image, imagePrefix)
	}
	shared, sharedErr := sharedResources(u)
	maps.Copy(want, shared)
	return want, errors.Join(err, sharedErr)
}

func outputs(u driver.Unit, r resources) *document.Node {
	out := document.NewMap()
	for _, name := range u.Spec.Path("terraform", "observeOutputs").Strs() {
		out = out.With(name, document.NewString(r[name]))
	}
	return out
}

// difference returns the plan that turns the live resources into the wanted ones.
func difference(live, want resources) driver.Proposal {
	all := resources{}
	maps.Copy(all, live)
	maps.Copy(all, want)
	p := driver.Proposal{EmptyState: len(live) == 0 && len(want) > 0}
	var listed []driver.JSONChange
	for _, address := range slices.Sorted(maps.Keys(all)) {
		r := changeset.Resource{Address: address, Before: attributes(live[address]), After: attributes(want[address]),
			Type: address, HoldsData: address == "disk"}
		switch {
		case live[address] == want[address]:
			continue
		case live[address] == "":
			r.Action = changeset.Create
			p.Changes.Create++
		case want[address] == "":
			r.Action = changeset.Destroy
			p.Changes.Destroy++
		default:
			r.Action = changeset.Update
			p.Changes.Update++
		}
		if want[address] == "caller" {
			p.CallerValues = append(p.CallerValues, driver.CallerValue{Address: address, Attribute: "value"})
		}
		p.Resources = append(p.Resources, r)
		p.Changes.Resources = append(p.Changes.Resources, driver.ResourceChange{Address: address, Action: string(r.Action)})
		listed = append(listed, driver.JSONChange{Address: address, Action: r.Action})
	}
	p.JSON = driver.PlanJSON(listed...)
	return p
}

func attributes(value string) changeset.Value {
	if value == "" {
		return changeset.Value{}
	}
	return changeset.Object(map[string]changeset.Value{"value": changeset.String(value)})
}

// An imageBuilder simulates the driver of OciImages. The live release of its Unit is that of the last build, or of the tested image.
type imageBuilder struct {
	drivertest.Stub
	cloud *cloud
}

// imagePrefix precedes the release in the name of an image, so that a consumer's resources read "image=v2".
const imagePrefix = "registry.invalid/"

func (imageBuilder) Kind() string { return "OciImages" }

// Analyze lets every image copy the files of the directory "copied", as COPY . . does with the files outside a Unit's source.
func (imageBuilder) Analyze(s driver.Subject) driver.Analysis {
	if s.Tree == nil || !s.Spec.Has("build") {
		return driver.Analysis{}
	}
	return driver.Analysis{CopiedFiles: func() []string { return copiedFiles(s.Tree) }, ReadsJobVariables: s.Spec.Has("prepare")}
}

func copiedFiles(tree fs.FS) []string {
	files, _ := fs.Glob(tree, "copied/*") // the pattern is valid
	return files
}

func (imageBuilder) Plan(context.Context, driver.Unit) (driver.Plan, error) {
	return driver.Plan{}, nil
}

func (b imageBuilder) Reconcile(_ context.Context, u driver.Unit) (driver.Result, error) {
	key := u.Environment + "/" + u.QualifiedName
	b.cloud.recordRun(key)
	if err := b.cloud.inject(key, "build"); err != nil {
		return driver.Result{}, err
	}
	built, err := declared(u)
	if err != nil {
		return driver.Result{}, err
	}
	if u.Mode.Rebuild {
		built[release] += "-rebuilt"
	}
	content, tree := []byte(built[release]), os.DirFS(u.Checkout.Dir)
	for _, file := range copiedFiles(tree) {
		data, err := fs.ReadFile(tree, file)
		if err != nil {
			return driver.Result{}, err
		}
		content = append(content, data...)
	}
	uri := imagePrefix + built[release] + "@sha256:" + document.SHA256Hex(content)
	if tested := resource.TestedImage(u.Spec); tested != "" && !u.Mode.Rebuild {
		uri = tested
		built[release], _, _ = strings.Cut(strings.TrimPrefix(tested, imagePrefix), "@")
	}
	b.cloud.set(key, built)
	target := u.Spec.Path("publish", "targets").Fields()[0]
	if target.Value.Has("cluster") {
		uri = "local:" + built[release]
	}
	images, err := document.Decode("containers.yaml", fmt.Appendf(nil, "images: {%s: {uri: %q}}", target.Key, uri))
	return driver.Result{Result: document.NewMap(), Artifacts: map[string]*document.Node{"containers": images}}, err
}

// A renderer simulates the driver of KubernetesManifests that another program delivers. It cannot render the release "invalid".
type renderer struct{ drivertest.Stub }

func (renderer) Kind() string { return "KubernetesManifests" }

// Compare destroys the objects that a release drops. The release "v1+claim+map" has two, of which those named claim… hold data.
func (renderer) Compare(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	var p driver.Proposal
	for _, object := range strings.Split(string(u.Published[release]), "+")[1:] {
		if !slices.Contains(strings.Split(string(u.Payload[release]), "+"), object) {
			p.Changes.Destroy++
			p.Changes.Resources = append(p.Changes.Resources, driver.ResourceChange{Address: object, Action: string(changeset.Destroy)})
			p.Resources = append(p.Resources,
				changeset.Resource{Address: object, Type: object, Action: changeset.Destroy, HoldsData: strings.HasPrefix(object, "claim")})
		}
	}
	return driver.Plan{Changes: p.Changes}, u.Reviewer.Review(ctx, p)
}

func (renderer) Materialize(_ context.Context, r driver.Rendering) (driver.Payload, error) {
	version, err := os.ReadFile(filepath.Join(r.SourceDir, r.Spec.Path("source", "path").Str(), release))
	if string(version) == "invalid" {
		return driver.Payload{}, &driver.Error{Op: "render", Detail: "the release is invalid"}
	}
	metadata := document.NewMap().With("renderer", document.NewString("plain")).With("inventory", document.NewList())
	return driver.Payload{Files: map[string][]byte{release: version}, MediaType: "text/plain", Metadata: metadata}, err
}
