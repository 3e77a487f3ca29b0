package adopt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// stateReaders finds the Terraform Units that read the state of another Unit without a reference to it. It describes each Unit as an
// instance, and matches states as Propose does.
type stateReaders struct {
	coverage  coverage
	instances []*instance
	byState   stateIndex
	units     map[*instance]validation.CoveredUnit
}

// remoteStateGaps returns a warning for each state that a Unit of the given environments reads without a reference to its Unit.
func (c coverage) remoteStateGaps(repo *repository, environments []string) (gaps []*document.Error) {
	if !c.hasStateReaders(repo) {
		return nil
	}
	s := stateReaders{coverage: c, units: map[*instance]validation.CoveredUnit{}}
	for _, u := range c.Units {
		if in := instanceOf(u, repo, c.dirOf(u.Unit.Spec)); in != nil {
			s.instances = append(s.instances, in)
			s.units[in] = u
		}
	}
	s.byState = indexByState(s.instances)
	for _, in := range s.instances {
		if slices.Contains(environments, in.environment) && in.readsStates() {
			gaps = append(gaps, s.gapsOf(in)...)
		}
	}
	return gaps
}

// hasStateReaders reports whether any module has a terraform_remote_state. Most Terragrunt repositories have none, and the check
// saves evaluating their configurations again.
func (c coverage) hasStateReaders(repo *repository) bool {
	dirs := slices.Collect(maps.Keys(repo.moduleDirs))
	for _, u := range c.Units {
		if u.Unit.Kind == "Terraform" {
			dirs = append(dirs, c.dirOf(u.Unit.Spec))
		}
	}
	return slices.ContainsFunc(dirs, func(dir string) bool { return repo.moduleAt(dir).ReadsStates })
}

// readsStates reports whether the root module or its local modules are known to read a state.
func (r *root) readsStates() bool {
	if r.moduleDir() == "" {
		return false
	}
	return slices.ContainsFunc(r.withLocalModules(r.moduleDir()), func(dir string) bool { return r.moduleAt(dir).ReadsStates })
}

// gapsOf returns one warning for each producer whose state the instance reads without a reference to it.
func (s stateReaders) gapsOf(in *instance) (gaps []*document.Error) {
	u := s.units[in]
	reported := map[*instance]bool{}
	needsNoWarning := func(producer *instance) bool { return reported[producer] || !s.lacksReference(in, producer) }
	for _, read := range in.evaluator.StateReads(in.moduleDir(), in.workspace, in.values()) {
		address := newStateAddress(read.Backend, read.Settings, read.Workspace)
		producers := in.closest(s.byState.writersOf(address))
		if len(producers) == 0 || slices.ContainsFunc(producers, needsNoWarning) {
			continue
		}
		producer := producers[0]
		reported[producer] = true
		state := scaffold.RemoteState{Environment: in.environmentOf(producer), Unit: producer.name}
		state.Outputs = s.units[producer].Unit.Spec.Path("terraform", "observeOutputs").Strs()
		gaps = append(gaps, u.Warning(
			fmt.Sprintf("the data source %s reads the state of Unit %s (%s), but this Unit has no reference to it, "+
				"so it may run too early and does not follow its outputs", read.Name, producer.name, producer.home),
			"add to spec.inputs: "+strings.Join(state.Inputs(), "\n")))
	}
	return gaps
}

// lacksReference reports whether a consumer should refer to a producer, and does not.
func (s stateReaders) lacksReference(consumer, producer *instance) bool {
	u := s.units[consumer]
	followed := followedBy(u)
	// A root can have several Units, one per state. A variable of the CI job may make the consumer read a different one than the
	// documents suggest, so a reference to any Unit of the producer's root is enough.
	follows := slices.ContainsFunc(s.instances, func(other *instance) bool {
		return other.home == producer.home && slices.Contains(followed, s.units[other].ExternalName())
	})
	if follows || consumer == producer {
		return false
	}
	closesCycle := slices.Contains(s.coverage.runBefore(s.units[producer]), u.ExternalName())
	return !closesCycle
}

// followedBy returns the producers whose changes make the Unit run again, each in the form of resource.ExternalName. These are the
// Units in its references and in rerunAfter. The Units in dependsOn are left out, because that field only sets the order.
func followedBy(u validation.CoveredUnit) []string {
	names := slices.Concat(resource.SettingsOf(u.Unit.Spec).RerunAfter, resource.OutputProducers(u.Unit.Kind, u.Unit.Spec))
	_ = expression.Walk("", u.Unit.Spec, func(r *expression.Reference) error { // validation reports parse errors
		if r.ReadsProducer() {
			names = append(names, r.Unit)
		}
		return nil
	})
	for i, name := range names {
		if !resource.IsExternal(name) {
			names[i] = resource.ExternalName(u.Environment, name)
		}
	}
	return names
}

// instanceOf describes the Unit as an instance of the root in dir. It returns nil unless that is a readable Terraform root of this
// tree.
func instanceOf(u validation.CoveredUnit, repo *repository, dir string) *instance {
	spec := u.Unit.Spec
	if u.Unit.Kind != "Terraform" || u.Unit.PinsRevision() {
		return nil
	}
	settings := spec.Get("terraform")
	env := spec.Get("env")
	in := &instance{root: repo.root(dir), environment: u.Environment, name: u.Name, settings: settings.Get("backend"),
		workspace: cmp.Or(settings.Get("workspace").Str(), env.Get("TF_WORKSPACE").Str(), defaultWorkspace)}
	in.varFiles = in.resolve(settings.Get("varFiles").Strs())
	in.backendFiles = in.resolve(settings.Get("backendFiles").Strs())
	if resource.RunsTerragrunt(spec) {
		configuration, err := terragruntOf(u, repo.terragruntReader, dir)
		if err != nil {
			return nil // if the configuration is really invalid, Terragrunt reports that when it runs
		}
		in.terragrunt = configuration
		in.configuration = configuration
		in.module = &config.Module{}
		if configuration.Module != "" {
			in.module = repo.moduleAt(configuration.Module)
		}
		in.locateTerragruntState()
	} else if in.module.Backend != nil {
		in.state = in.documentedState()
	}
	in.variables = variablesOf(u, in.values())
	return in
}

// documentedState returns the state address of a Unit that has a document. A required setting that the document lacks must come
// from the job, so its value is unknown.
func (in *instance) documentedState() stateAddress {
	backend := in.module.Backend.Type
	settings := in.backendSettings()
	for _, name := range backendTypes[backend].required {
		settings[name] = cmp.Or(settings[name], config.Unknown)
	}
	return newStateAddress(backend, settings, in.workspace)
}

// variablesOf returns the Terraform variables that the document sets. As in Terraform, a value in a var file (inFiles) overrides a
// TF_VAR_ entry of spec.env.
func variablesOf(u validation.CoveredUnit, inFiles config.Values) (variables []scaffold.Variable) {
	for _, v := range resource.SettingsOf(u.Unit.Spec).Env {
		name, isVariable := strings.CutPrefix(v.Name, "TF_VAR_")
		if _, overridden := inFiles[name]; isVariable && !overridden {
			variables = append(variables, scaffold.Variable{Name: name, Value: document.NewString(v.Value)})
		}
	}
	for _, f := range u.Unit.Spec.Path("terraform", "variables").Fields() {
		variables = append(variables, scaffold.Variable{Name: f.Key, Value: staticValue(u, f.Value)})
	}
	return variables
}

// staticValue resolves the fromEnvironment references in a value. It returns nil, which stands for an unknown value, if a reference
// is of another kind or cannot be resolved.
func staticValue(u validation.CoveredUnit, value *document.Node) *document.Node {
	resolved := document.NewMap(document.NewField("value", value))
	err := expression.Walk("/value", value, func(r *expression.Reference) error {
		if r.Kind != expression.FromEnvironment {
			return errors.ErrUnsupported
		}
		found, err := u.EnvironmentValue.At(r.Pointer)
		if err != nil {
			return err
		}
		resolved = resolved.WithAt(r.At, found)
		return nil
	})
	if err != nil {
		return nil
	}
	return resolved.Get("value")
}
