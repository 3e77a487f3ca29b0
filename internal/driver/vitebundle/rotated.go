package vitebundle

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
)

// checkRotated fails an operator's reapply that would keep a bundle with the old value of an embedded secret. A reapply is the usual way
// to deploy a rotated secret, but it publishes no new bundle, because it must also repair a site with the bundle that was tested.
//
// No record may depend on a secret, so the bundle is searched for the present value of each secret that the site names.
func (s *session) checkRotated(ctx context.Context, digest string) error {
	if requested := s.unit.Mode.Reapply && !s.unit.Mode.Preserve; !requested {
		return nil
	}
	named, err := s.spec.mentions(s.unit, append(embeddedSecrets(s.unit.Spec), s.inheritedSecrets()...))
	if err != nil || len(named) == 0 {
		return err
	}
	kept, err := bundle.Find(ctx, s.access, s.spec.Repository, digest)
	if err != nil {
		return err
	}
	lacking, err := s.lacking(ctx, kept, named)
	if err != nil || len(lacking) == 0 || s.reproduces(ctx, kept) {
		return err
	}
	fix := `commit a change to this Unit, such as env: {KEY_VERSION: "2"}`
	if s.unit.Mode.RolledBack {
		fix += ", and lift its hold"
	}
	return driver.Invalid("/secretEnv", "a reapply keeps the bundle, which lacks the present value of "+listed(lacking),
		fix+"; to repair the site with the old value, reapply only the Unit that publishes it")
}

// inheritedSecrets returns the inherited variables that are secrets. Others, such as the commit of the job, must not stop a reapply.
func (s *session) inheritedSecrets() []string {
	return slices.DeleteFunc(slices.Clone(s.spec.Job.inherited), func(name string) bool {
		return !driver.SuspectName.Has(name) && !slices.Contains(s.unit.WorkflowSecrets, name)
	})
}

// lacking returns the entries of variables, which is keyed by name, whose values are in no file of a bundle.
func (s *session) lacking(ctx context.Context, b *bundle.Remote, variables map[string]string) (map[string]string, error) {
	const op = "search the bundle for its secrets"
	dir, err := os.MkdirTemp(s.unit.TempDir, "kept-")
	if err != nil {
		return nil, &driver.Error{Op: op, Err: err}
	}
	if err := b.Pull(ctx, dir+".tar.gz"); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, &driver.Error{Op: op, Err: err}
	}
	defer func() { _ = root.Close() }()
	if err := bundle.Unpack(ctx, dir+".tar.gz", root, bundle.DefaultLimits()); err != nil {
		return nil, &driver.Error{Op: op, Err: err}
	}
	patterns := map[string]*regexp.Regexp{}
	for name := range variables {
		value, _ := driver.Lookup(s.unit.Env.Apply(s.driver.options.Env), name)
		patterns[name] = embeddedForm(value)
	}
	lacking := maps.Clone(variables)
	err = fs.WalkDir(root.FS(), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || len(lacking) == 0 {
			return err
		}
		data, err := root.ReadFile(filepath.FromSlash(file))
		maps.DeleteFunc(lacking, func(name, _ string) bool { return patterns[name].Match(data) })
		return err
	})
	if err != nil {
		return nil, &driver.Error{Op: op, Err: err}
	}
	return lacking, nil
}

var word = regexp.MustCompile(`\w+`)

// embeddedForm returns the pattern of a value in a bundle: its words in order, with any quotes and escapes between them.
func embeddedForm(value string) *regexp.Regexp {
	return regexp.MustCompile(strings.Join(word.FindAllString(value, -1), `(?:\\[nrt]|\\x\w\w|\\u\w{4}|\W)+`) + `\b`)
}

// reproduces reports whether a build with the present secrets gives the files of a bundle. A value is then missing only because the
// build does not copy it, as with a token for uploading source maps. A failed build proves nothing.
func (s *session) reproduces(ctx context.Context, kept *bundle.Remote) bool {
	s.access.Log("NOTE    the bundle lacks the value of a secret, so a build that is not published checks whether it would differ")
	built, err := s.build(ctx)
	if err != nil {
		s.access.Logf("NOTE    that build failed: %v", err)
		return false
	}
	return kept.HasArchiveOf(built)
}
