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
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// stateReaders finds the Terraform Units that read the state of another Unit without a reference to it. It describes each Unit as an
// instance, and matches states as Propose does.
type stateReaders struct {
	instances []*instance
	// byState indexes them by the most specific setting of their state.
	byState map[string][]*instance
	units   map[*instance]CoveredUnit
	// producers holds CoveredUnit.Producers of all Units, by resource.ExternalName.
	producers map[string][]string
}

// remoteStateGaps returns a warning for each state that a Unit of the given environments reads but does not follow.
func (c Coverage) remoteStateGaps(repo *repository, environments []string) (gaps []*document.Error) {
	if !c.hasStateReaders(repo) {
		return nil
	}
	s := stateReaders{byState: map[string][]*instance{}, units: map[*instance]CoveredUnit{}, producers: map[string][]string{}}
	for _, u := range c.Units {
		s.producers[u.externalName()] = u.Producers
		if in := u.instance(repo, c.dirOf(u.Unit.Spec)); in != nil {
			s.instances = append(s.instances, in)
			s.units[in] = u
			key := in.state.parts()[0]
			s.byState[key] = append(s.byState[key], in)
		}
	}
	for _, in := range s.instances {
		if slices.Contains(environments, in.environment) && in.readsStates() {
			gaps = append(gaps, s.gapsOf(in)...)
		}
	}
	return gaps
}

// hasStateReaders reports whether any module reads a state. Most Terragrunt repositories have none, and need not be evaluated again.
func (c Coverage) hasStateReaders(repo *repository) bool {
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

func (s stateReaders) gapsOf(in *instance) (gaps []*document.Error) {
	u, reported := s.units[in], map[*instance]bool{}
	for _, read := range in.evaluator.StateReads(in.moduleDir(), in.workspace, in.values()) {
		address := newStateAddress(read.Backend, read.Settings, read.Workspace)
		producers := in.closest(filter(s.byState[address.parts()[0]], func(other *instance) bool { return other.state.mayBe(address) }))
		if len(producers) == 0 || slices.ContainsFunc(producers, func(p *instance) bool { return reported[p] || !s.lacksReference(in, p) }) {
			continue
		}
		producer := producers[0]
		reported[producer] = true
		state := scaffold.RemoteState{Environment: in.environmentOf(producer), Unit: producer.name}
		state.Outputs = s.units[producer].Unit.Spec.Path("terraform", "observeOutputs").Strs()
		gaps = append(gaps, u.warning(
			fmt.Sprintf("the data source %s reads the state of Unit %s (%s), but this Unit has no reference to it, "+
				"so it may run too early and does not follow its outputs", read.Name, producer.name, producer.home),
			"add to spec.inputs: "+strings.Join(state.Inputs(), "\n")))
	}
	return gaps
}

// lacksReference reports whether a consumer should refer to a producer, and does not.
func (s stateReaders) lacksReference(consumer, producer *instance) bool {
	u := s.units[consumer]
	followed := u.followed()
	// Any Unit of the producer's root counts, because a variable of the job may select another of its states.
	follows := slices.ContainsFunc(s.instances, func(other *instance) bool {
		return other.home == producer.home && slices.Contains(followed, s.units[other].externalName())
	})
	if follows || consumer == producer {
		return false
	}
	closesCycle := s.reaches(s.units[producer].externalName(), u.externalName(), map[string]bool{})
	return !closesCycle
}

// reaches reports whether wanted is a direct or indirect producer of a Unit.
func (s stateReaders) reaches(unit, wanted string, seen map[string]bool) bool {
	seen[unit] = true
	return slices.ContainsFunc(s.producers[unit], func(producer string) bool {
		return producer == wanted || !seen[producer] && s.reaches(producer, wanted, seen)
	})
}

// followed returns the producers whose changes make the Unit run, each as resource.ExternalName. dependsOn only orders Units.
func (u CoveredUnit) followed() []string {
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

// instance describes the Unit, whose root is in dir. It returns nil unless that is a readable Terraform root of this tree.
func (u CoveredUnit) instance(repo *repository, dir string) *instance {
	spec := u.Unit.Spec
	if u.Unit.Kind != "Terraform" || !spec.Path("source", "revision").IsNull() {
		return nil
	}
	settings, env := spec.Get("terraform"), spec.Get("env")
	in := &instance{root: repo.root(dir), environment: u.Environment, name: u.Name, settings: settings.Get("backend"),
		workspace: cmp.Or(settings.Get("workspace").Str(), env.Get("TF_WORKSPACE").Str(), defaultWorkspace)}
	in.varFiles = in.resolve(settings.Get("varFiles").Strs())
	in.backendFiles = in.resolve(settings.Get("backendFiles").Strs())
	if usesTerragrunt(spec) {
		configuration, err := u.readTerragrunt(repo.terragruntReader, dir)
		if err != nil {
			return nil // Terragrunt reports why, if it agrees
		}
		in.terragrunt, in.configuration = configuration, configuration
		in.module = &config.Module{}
		if configuration.Module != "" {
			in.module = repo.moduleAt(configuration.Module)
		}
		in.locateTerragruntState()
	} else if in.module.Backend != nil {
		in.state = in.documentedState()
	}
	in.variables = u.variables(in.values())
	return in
}

// documentedState returns the state of a Unit that has a document. A required setting that it lacks comes from the job.
func (in *instance) documentedState() stateAddress {
	backend, settings := in.module.Backend.Type, in.backendSettings()
	for _, name := range backendTypes[backend].required {
		settings[name] = cmp.Or(settings[name], config.Unknown)
	}
	return newStateAddress(backend, settings, in.workspace)
}

// variables returns the variables that the document sets. Those of spec.env have a lower precedence than the ones in files.
func (u CoveredUnit) variables(inFiles config.Values) (variables []scaffold.Variable) {
	for _, v := range resource.SettingsOf(u.Unit.Spec).Env {
		name, isVariable := strings.CutPrefix(v.Name, "TF_VAR_")
		if _, overridden := inFiles[name]; isVariable && !overridden {
			variables = append(variables, scaffold.Variable{Name: name, Value: document.NewString(v.Value)})
		}
	}
	for _, f := range u.Unit.Spec.Path("terraform", "variables").Fields() {
		variables = append(variables, scaffold.Variable{Name: f.Key, Value: u.staticValue(f.Value)})
	}
	return variables
}

// staticValue resolves the fromEnvironment references in a value. It returns nil, which is unknown, if there are others.
func (u CoveredUnit) staticValue(value *document.Node) *document.Node {
	resolved := document.NewMap(document.NewField("value", value))
	err := expression.Walk("/value", value, func(r *expression.Reference) error {
		if r.Kind != expression.FromEnvironment {
			return errors.ErrUnsupported
		}
		found, err := u.EnvironmentValue.At(r.Pointer)
		if err == nil {
			resolved = resolved.WithAt(r.At, found)
		}
		return err
	})
	if err != nil {
		return nil
	}
	return resolved.Get("value")
}
