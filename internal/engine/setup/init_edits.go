package setup

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Init only adds Stacks to an Environment, and neither changes nor copies other parts of the documents of an existing Project. This file
// finds the edits that this leaves to the user.

// sourceEdits returns a note for each existing Environment that does not allow one of its requested promotion sources.
func (op *Operation) sourceEdits(sources map[string][]string) (notes scaffold.Notes) {
	project, err := environment.LoadProject(op.Work)
	if err != nil {
		return nil // all Environments are new
	}
	for _, target := range slices.Sorted(maps.Keys(sources)) {
		env, _, err := environment.Load(op.Work, project, target)
		if err != nil {
			continue // it is new, or validate reports it
		}
		if len(missingFrom(env.AllowedSources, sources[target])) == 0 {
			continue
		}
		edit := "set spec.promotion.allowedSources to " + scaffold.FlowList(sources[target])
		if len(env.AllowedSources) > 0 {
			edit += " in place of " + scaffold.FlowList(env.AllowedSources)
		} else {
			edit += ", and spec.policy.promote to " + string(resource.PromoteProven)
		}
		notes.Add("--promote-from does not change an existing Environment; "+edit, env.File)
	}
	return notes
}

// referenceEdits returns notes about the references and secrets that a new Unit lacks, and that it has in other environments.
func referenceEdits(files []WrittenFile, inventories []validation.Inventory) (notes scaffold.Notes) {
	for _, f := range files {
		u, err := resource.DecodeAuthoredUnit(f.Path, f.Data)
		if err != nil {
			continue // the file is not a Unit, or it exists already and so has no Data
		}
		known := referringFields(u)
		for _, in := range inventories {
			other := counterpart(u, in)
			if other == nil {
				continue
			}
			if lacking := missingFrom(known, referringFields(other)); len(lacking) > 0 {
				notes.Add("init does not copy references and secrets; add those of "+other.File+" that the new Unit needs: "+wording.List(lacking), f.Path)
				known = append(known, lacking...)
			}
		}
	}
	return notes
}

// counterpart returns the Unit of another environment that has the kind and the name of a new Unit, or else its kind and its directory.
// It returns nil if there is none, or if several share the directory.
func counterpart(u *resource.AuthoredUnit, in validation.Inventory) *resource.AuthoredUnit {
	if strings.HasPrefix(u.File, path.Dir(in.Environment.File)+"/") {
		return nil
	}
	if other := in.Units[u.Name]; other != nil && other.Kind == u.Kind {
		return other
	}
	dir := resource.AppliedPath(u.Spec)
	sharing := slices.DeleteFunc(slices.Collect(maps.Values(in.Units)), func(other *resource.AuthoredUnit) bool {
		return other.Kind != u.Kind || resource.AppliedPath(other.Spec) != dir
	})
	if dir == "" || len(sharing) != 1 {
		return nil
	}
	return sharing[0]
}

// referringFields names the fields of a Unit that hold a reference, a secret or a dependency.
func referringFields(u *resource.AuthoredUnit) (fields []string) {
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // the spec is validated
		fields = append(fields, "spec."+phrase.Field(r.At))
		return nil
	})
	for _, secret := range resource.SecretsOf(u.Kind, u.Spec) {
		fields = append(fields, "spec."+phrase.Field(secret.At))
	}
	for _, d := range resource.Dependencies(u.Spec) {
		fields = append(fields, d.Unit+" in spec."+d.Field)
	}
	return fields
}

// missingFrom returns the wanted items that a list lacks.
func missingFrom(list, wanted []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(item string) bool { return slices.Contains(list, item) })
}
