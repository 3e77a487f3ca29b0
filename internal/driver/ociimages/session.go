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

// A session is one operation on one Unit: its spec, its logins, and what hides their secrets.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	// settings are those of the build.
	settings settings
	// access is that to the registries.
	access *registry.Session
}

// A lookup is what one registry answered for the Unit's tag.
type lookup struct {
	target registryTarget
	// digest is "" while the registry lacks the tag.
	digest string
	// recorded is the digest that the last Receipt of the same document has for the target, "" for none.
	recorded string
	// replaces is the digest that a new build takes the tag from, "" for none.
	replaces string
	// err tells that the registry could not be asked.
	err error
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Publish.Credentials.ECR())}
}

// env returns the environment of the Unit's tools.
func (s *session) env() []string { return s.unit.Env.Apply(s.driver.options.Env) }

// readSource reads what the source says of the build: its settings, what the input hash leaves out, and the bases that may change.
func (s *session) readSource() (notes, bases []string, err error) {
	root, err := os.OpenRoot(s.unit.SourceDir)
	if err != nil {
		return nil, nil, &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	if s.settings, err = readSettings(root.FS(), path.Clean(s.spec.Build.Dockerfile)); err != nil {
		return nil, nil, err
	}
	notes, bases = recipeNotes(s.spec.Source, path.Clean(s.spec.Build.Dockerfile), root.FS())
	return notes, bases, nil
}

// lookupAll logs in and asks every registry for the tag, all at once. Errors are in the answers: a plan can do without.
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
	_ = group.Wait() // no function of it fails
	for _, f := range found {
		switch name := f.target.Repository.Tagged(s.spec.Tag); {
		case f.err != nil:
		case f.digest == "":
			s.say("LOOKUP  %s: absent", name)
		default:
			s.say("LOOKUP  %s: %s", name, f.digest)
		}
	}
	return found
}

// lookup asks a registry for the tag. An image that was recorded when the tag named the input hash alone counts too.
func (s *session) lookup(ctx context.Context, r registry.Repository, recorded string) (digest string, err error) {
	digest, err = s.access.Head(ctx, r, s.spec.Tag)
	if err == nil && digest == "" && recorded != "" && registry.HashTag(s.spec.Source) != s.spec.Tag {
		if before, err := s.access.Head(ctx, r, registry.HashTag(s.spec.Source)); err == nil && before == recorded {
			return before, nil
		}
	}
	return digest, err
}

// lookAgain asks the registries that lacked the tag whether they still do: a build takes long enough for another run to publish.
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

// loginAll finds the credentials for every repository; the errors are by the repository's text.
func (s *session) loginAll(ctx context.Context) (failed map[string]error) {
	var repositories []registry.Repository
	for _, t := range s.spec.Registries {
		repositories = append(repositories, t.Repository)
	}
	return s.access.LogIn(ctx, repositories, func(line string) { s.say("%s", line) })
}

// hide replaces every secret in a text.
func (s *session) hide(text string) string {
	return s.access.Hide(text)
}

// say writes one line to the transcript.
func (s *session) say(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.hide(fmt.Sprintf(format, args...))) // a transcript that is full must not stop the work
}
