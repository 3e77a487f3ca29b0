package engine

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// explainUnpromotable replaces the error about a service that the target of a promotion lacks, if a source has that service. from is the
// source that the user named, or "". It returns other errors unchanged.
func (s *ServiceSelector) explainUnpromotable(ctx context.Context, target *environment.Scope, from string, err error) error {
	unknown, ok := errors.AsType[*workset.UnknownServiceError](err)
	if !ok {
		return err
	}
	sources := target.Configuration.AllowedSources
	if from != "" {
		sources = []string{from}
	}
	for _, source := range sources {
		catalog, unread := s.authored(ctx, environment.Target{Environment: source, Revision: target.Revision})
		if unread != nil {
			continue
		}
		selected, _ := catalog.Select([]string{unknown.Name}) // nothing if the source lacks it too
		lacking := slices.Concat(lackedDocuments(target, source, authored.UnitsOf, selected.Units),
			lackedDocuments(target, source, authored.StacksOf, selected.Stacks))
		if len(lacking) > 0 {
			return fmt.Errorf("environment %s has no service %q, which only %s has; a promotion deploys the target's own documents, so add %s",
				target.Environment, unknown.Name, source, wording.All(lacking))
		}
	}
	return err
}

// lackedDocuments returns the paths that a target would have for some documents of a source, unless it has them. dir returns the directory
// of their kind.
func lackedDocuments(target *environment.Scope, source string, dir func(environments, name string) string, names []string) (files []string) {
	own := dir(target.Project.EnvironmentsPath, target.Environment)
	existing, _ := authored.ByName(target.Tree, own)                                        // the catalog has read them
	theirs, _ := authored.ByName(target.Tree, dir(target.Project.EnvironmentsPath, source)) // likewise
	for _, name := range names {
		if existing[name] == "" && theirs[name] != "" {
			files = append(files, path.Join(own, path.Base(theirs[name])))
		}
	}
	return files
}
