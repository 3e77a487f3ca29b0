package ociimages

import (
	"context"
	"fmt"
	"os"
	"path"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session is one operation on one Unit.
type session struct {
	driver   *Driver
	unit     driver.Unit
	spec     spec
	settings settings
	access   *registry.Session
}

// A lookup is one registry's response for the Unit's tag.
type lookup struct {
	target registryTarget
	// digest is "" while the registry lacks the tag.
	digest string
	// recorded is the digest that the last Receipt of the same document has for the target, "" for none.
	recorded string
	// replaces is the digest that a new build takes the tag from, "" for none.
	replaces string
	// err is set if the request failed.
	err error
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Publish.Credentials.ECR())}
}

// env returns the environment of the Unit's tools.
func (s *session) env() []string { return s.unit.Env.Apply(s.driver.options.Env) }

// readSource reads the build settings and analyzes the Dockerfile.
func (s *session) readSource() (notes, bases []string, err error) {
	if s.spec.Build == nil {
		return nil, nil, nil
	}
	root, err := os.OpenRoot(s.unit.SourceDir)
	if err != nil {
		return nil, nil, &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	if s.settings, err = readSettings(root.FS(), path.Clean(s.spec.Build.Dockerfile)); err != nil {
		return nil, nil, err
	}
	s.settings = s.settings.with(&s.spec, s.unit.Secrets)
	notes, bases = recipeNotes(s.spec.Source, s.spec.Build.files(), root.FS())
	return notes, bases, nil
}

// lookupAll logs in and looks up the tag in all registries concurrently. Errors are returned per registry, because a plan tolerates
// them.
func (s *session) lookupAll(ctx context.Context) []lookup {
	found := make([]lookup, len(s.spec.Registries))
	failed := s.loginAll(ctx)
	var group errgroup.Group
	for i, target := range s.spec.Registries {
		found[i] = lookup{target: target, recorded: recordedDigest(s.unit, target), err: failed[target.Repository.Text]}
		if found[i].err == nil {
			group.Go(func() error {
				found[i].digest, found[i].err = s.lookup(ctx, target.Repository, found[i].recorded)
				return nil
			})
		}
	}
	_ = group.Wait() // the functions return no error
	for _, f := range found {
		switch name := f.target.Repository.Tagged(s.spec.Tag); {
		case f.err != nil:
		case f.digest == "":
			s.logf("LOOKUP  %s: absent", name)
		default:
			s.logf("LOOKUP  %s: %s", name, f.digest)
		}
	}
	return found
}

// lookup looks up the tag. A recorded image is also found under the tag without external inputs.
func (s *session) lookup(ctx context.Context, r registry.Repository, recorded string) (digest string, err error) {
	digest, err = s.access.Head(ctx, r, s.spec.Tag)
	if original := s.spec.original; original != nil && digest != original.digest {
		return "", err
	}
	if err == nil && digest == "" && recorded != "" && registry.HashTag(s.spec.Source) != s.spec.Tag {
		if before, err := s.access.Head(ctx, r, registry.HashTag(s.spec.Source)); err == nil && before == recorded {
			return before, nil
		}
	}
	return digest, err
}

// lookAgain repeats the lookups that found nothing, because another run may have published during the build.
func (s *session) lookAgain(ctx context.Context, found []lookup) error {
	var group errgroup.Group
	for i := range found {
		if f := &found[i]; f.digest == "" {
			group.Go(func() (err error) {
				f.digest, err = s.access.Head(ctx, f.target.Repository, s.spec.Tag)
				return err
			})
		}
	}
	return group.Wait()
}

// recordedDigest is the digest that the last Receipt of this document has for a target, "" for none.
func recordedDigest(u driver.Unit, t registryTarget) string {
	for _, image := range document.As[containers](u.Recorded["containers"]).Images {
		if digest, ok := strings.CutPrefix(image.Value.URI, t.Repository.Text+"@"); ok && image.Name == t.Name {
			return digest
		}
	}
	return ""
}

// loginAll finds credentials for every repository, and returns the errors by repository.
func (s *session) loginAll(ctx context.Context) (failed map[string]error) {
	var repositories []registry.Repository
	for _, t := range s.spec.Registries {
		repositories = append(repositories, t.Repository)
	}
	return s.access.LogIn(ctx, repositories, func(line string) { s.logf("%s", line) })
}

// redact redacts a string.
func (s *session) redact(text string) string {
	return s.access.Redact(text)
}

// logf logs one line.
func (s *session) logf(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.redact(fmt.Sprintf(format, args...))) // a transcript that is full must not stop the work
}
