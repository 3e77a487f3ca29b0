package setup

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/application"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// surveyEnvironments returns the environments with the Units that they will have once Init has written the files. sources are the
// promotion sources of the new ones.
func (op *Operation) surveyEnvironments(ctx context.Context, proposal adopt.Proposal, files []WrittenFile,
	sources map[string][]string) (environments []application.Environment) {
	byName := map[string]application.Environment{}
	for _, name := range proposal.Environments {
		byName[name] = application.Environment{Sources: sources[name], ReviewsAdoption: true, Units: map[string]*resource.AuthoredUnit{}}
	}
	for _, in := range op.Validator.Inventories(ctx) {
		env := application.Environment{Sources: provenSources(in.Environment), ReviewsAdoption: in.Environment.Policy.ReviewsAdoption(),
			Listed: in.Environment.Stacks, Units: map[string]*resource.AuthoredUnit{}}
		maps.Copy(env.Units, in.Units)
		byName[in.Environment.Name] = env
	}
	for _, env := range withProposed(nil, files, nil) {
		for name, u := range env.Units {
			byName[env.Name].Units[name] = u.AuthoredUnit
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		env := byName[name]
		env.Name = name
		env.Shared = slices.Contains(proposal.SharedEnvironments, name)
		environments = append(environments, env)
	}
	return environments
}

// provenSources returns the environments whose promotions an environment deploys. It returns nil for one that may deploy before its first
// promotion.
func provenSources(env *resource.Environment) []string {
	if env.Policy.Promote != resource.PromoteProven {
		return nil
	}
	return env.AllowedSources
}

// fitApplication completes a new Unit from its Dockerfile, chart or manifests.
func (op *Operation) fitApplication(u scaffold.Unit, r CreateRequest) (application.Fitted, error) {
	p, err := environment.LoadProject(op.Work)
	if err != nil {
		return application.Fitted{}, err
	}
	env, _, err := environment.Load(op.Work, p, u.Environment)
	if err != nil {
		return application.Fitted{}, err
	}
	f := application.Fitter{Answers: r.Answers, Units: authored.Units(op.Work, authored.UnitsOf(p.EnvironmentsPath, env.Name))}
	if f.Environments, err = environment.Names(op.Work, p); err != nil {
		return application.Fitted{}, err
	}
	if dir, inside := authored.Within(op.Root, op.Directory); inside {
		f.Directory = dir
	}
	f.Repository = application.Scan(op.Work, application.Scope{Layout: layoutOf(p),
		Include: []string{path.Clean(u.SourcePath), path.Join(f.Directory, u.SourcePath)}})
	fitted, err := f.Fit(u, r.Images)
	return fitted, asUsageError(err)
}

func layoutOf(p environment.Project) scaffold.Layout {
	return scaffold.Layout{EnvironmentsPath: p.EnvironmentsPath, StackTemplatesPath: p.StackTemplatesPath}
}
