// Package vitebundle is the driver of ViteOciBundle Units: it builds a Vite frontend once and pushes the result to a registry as
// a bundle that every environment can publish (specification, chapter G 3.2).
//
// Its central idea is that of package ociimages: the tag made of the Unit's input hash is the cache key, so that a frontend whose
// tag is in the registry is never built again. Building is left to npm; it gets no variable VITE_*, which Vite would put into the
// files, since the same bundle goes to every environment.
package vitebundle

import (
	"context"
	"fmt"
	"net/http"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Options configure the driver.
type Options struct {
	// Env is the complete environment of the tools ("NAME=value"), already scrubbed (driver.Environment).
	Env []string
	// Logins, AWS and Transport are those of registry.Options.
	Logins    []registry.Login
	AWS       func(ctx context.Context, region string) (aws.Config, error)
	Transport http.RoundTripper
	// PlanBuild makes Plan build what is not published yet, without publishing it.
	PlanBuild bool
	// Attestations say whether bundles are signed, and whose signature they need; nil is neither.
	Attestations *attestation.Policy
	Timeouts     driver.Timeouts
	// Mask hides secrets in the transcript and in errors.
	Mask *driver.Masker
}

// A Driver reconciles ViteOciBundle Units. It is safe for concurrent use with different Units.
type Driver struct {
	options  Options
	registry *registry.Client
}

var _ driver.Verifier = (*Driver)(nil)

// New returns the driver.
func New(o Options) *Driver {
	return &Driver{options: o, registry: registry.New(registry.Options{
		Env: o.Env, Logins: o.Logins, AWS: o.AWS, Transport: o.Transport, Mask: o.Mask,
	})}
}

// Kind returns "ViteOciBundle".
func (*Driver) Kind() string { return "ViteOciBundle" }

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true}
}

// Plan says whether Reconcile would build and push. A registry that cannot be asked counts as one that lacks the bundle, and the
// text says so: whoever plans a proposed change often may not read the registry.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	spec, err := parseSpec(ctx, u)
	if err != nil {
		return driver.Plan{}, err
	}
	s := d.open(u, spec)
	name := spec.Repository.Tagged(spec.Tag)
	digest, err := s.lookup(ctx)
	if ctx.Err() != nil {
		return driver.Plan{}, &driver.Error{Op: "plan the bundle", Err: context.Cause(ctx)}
	}
	if digest != "" && err == nil {
		return driver.Plan{Text: s.transcribe(fmt.Sprintf("The bundle is published already: nothing to build.\n  keep %s, which is %s\n", name, digest))}, nil
	}
	text := fmt.Sprintf("Would build %s with npm and Node.js %s:\n  push %s", spec.Source.Path, nodeMajor, name)
	if err != nil {
		text += fmt.Sprintf(", unless it is there: it could not be looked up (%s)", err)
	}
	text = s.transcribe(text + "\n")
	if d.options.PlanBuild {
		if _, err := s.build(ctx); err != nil {
			return driver.Plan{}, err
		}
	}
	return driver.Plan{
		Changes: driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: name, Action: "create"}}},
		Text:    text,
	}, nil
}

// Reconcile makes the registry hold the bundle and returns the artifact "frontend", which names it by digest.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	spec, err := parseSpec(ctx, u)
	if err != nil {
		return driver.Result{}, err
	}
	s := d.open(u, spec)
	digest, err := s.lookup(ctx)
	if err != nil {
		return driver.Result{}, err
	}
	changes := driver.Changes{}
	if u.Rebuild {
		s.replaces, digest = digest, ""
	}
	if err := s.checkRecorded(digest); err != nil {
		return driver.Result{}, err
	}
	if err := u.BeginChange(ctx, driver.Change{Step: "publish the bundle"}); err != nil {
		return driver.Result{}, err
	}
	if digest == "" {
		name := spec.Repository.Tagged(spec.Tag)
		changes = driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: name, Action: "create"}}}
		if digest, err = s.publish(ctx); err != nil {
			return driver.Result{}, err
		}
	}
	if err := s.sign(ctx, digest, digest == s.recorded()); err != nil {
		return driver.Result{}, err
	}
	// The tag may have been there before, with something else behind it.
	if _, err := bundle.Find(ctx, s.access, spec.Repository, digest); err != nil {
		return driver.Result{}, err
	}
	var artifact frontend
	artifact.Bundle.URI, artifact.Bundle.ArtifactType = spec.Repository.At(digest), bundle.ArtifactType
	return driver.Result{Result: document.NewMap(), Artifacts: map[string]*document.Node{"frontend": document.From(artifact)}, Changes: changes}, nil
}
