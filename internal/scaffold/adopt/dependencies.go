package adopt

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A linker finds the dependencies between instances. It runs once all instances have their names and state addresses, because it
// matches the states that one instance reads with those that the others write.
type linker struct {
	instanceSet
	byState stateIndex
	// remoteStates are the answers of --remote-state.
	remoteStates []string
}

func newLinker(set instanceSet, remoteStates []string) linker {
	return linker{instanceSet: set, byState: indexByState(set.instances), remoteStates: remoteStates}
}

// A dependency is an edge from a consumer to a producer that must be deployed first. Its flags decide how the consumer's document
// expresses it. Without any flag, it becomes an entry of dependsOn.
type dependency struct {
	producer *instance
	// readsState is true if the consumer reads the producer's state.
	readsState bool
	// byTerragrunt is true if the consumer runs in place, and its configuration names the producer.
	byTerragrunt bool
}

// mayMatchLater reports whether the address could turn out to be the state of a skipped instance. Such an instance has no address
// until the user supplies its backend settings or workspace, so only the settings in its backend block can be compared.
func (s stateAddress) mayMatchLater(in *instance) bool {
	backend := in.module.Backend
	if backend == nil || in.inPlace() {
		return false
	}
	awaitsAnswer := in.skipped() && in.state.backend == ""
	if !awaitsAnswer || isUnknown(s.mainPart()) {
		return false
	}
	return newStateAddress(backend.Type, backend.Settings, "").backend == s.backend &&
		strings.Contains(s.settings["key"], backend.Settings["key"]) &&
		strings.HasPrefix(s.settings["key"], backend.Settings["workspace_key_prefix"])
}

// linkInstances completes the variables of all instances and finds the dependencies between them.
func (l linker) linkInstances() {
	for _, in := range l.instances {
		if in.inPlace() {
			l.linkInPlace(in)
		} else {
			in.completeVariables()
		}
		l.linkAtlantis(in)
		if !in.skipped() {
			l.linkRemoteStates(in)
		}
		in.dropExternalOrder()
	}
}

// dropExternalOrder removes the dependencies on other environments that only order the two Units, and notes them. They would need
// dependsOn, which cannot name a Unit of another environment.
func (in *instance) dropExternalOrder() {
	in.dependencies = filter(in.dependencies, func(d *dependency) bool {
		carriesValue := d.readsState || d.byTerragrunt
		keep := carriesValue || in.environmentOf(d.producer) == ""
		if !keep {
			in.remarks.Add(noteOtherEnvironment, in.place(d.producer.environment+"/"+d.producer.name))
		}
		return keep
	})
}

// environmentOf returns the environment that a reference to a producer must name, or "" for the instance's own.
func (in *instance) environmentOf(producer *instance) string {
	if producer.environment == in.environment {
		return ""
	}
	return producer.environment
}

// linkRemoteStates adds a dependency on each instance whose state this one reads. The producers come from --remote-state, and from
// matching the addresses of terraform_remote_state data sources.
func (l linker) linkRemoteStates(in *instance) {
	answers := in.answers(l.remoteStates)
	for _, dir := range answers {
		if dir != "" {
			in.readState(in.closest(l.instancesAt(dir))[0], nil)
		}
	}
	if in.moduleDir() == "" {
		return
	}
	for _, read := range in.evaluator.StateReads(in.moduleDir(), cmp.Or(in.workspace, defaultWorkspace), in.values()) {
		address := newStateAddress(read.Backend, read.Settings, read.Workspace)
		producers := in.closest(l.byState.writersOf(address))
		switch {
		case len(producers) == 1:
			in.readState(producers[0], read.Outputs)
		case len(answers) > 0: // the user has named the producers
		case slices.ContainsFunc(producers, (*instance).skipped), slices.ContainsFunc(l.instances, address.mayMatchLater):
			in.skip(askPossibleProducer, in.home)
		default:
			in.remarks.Add(noteUnknownState, in.place(read.Name))
		}
	}
}

// closest returns the candidates in the instance's own environment or, if there are none, all of them.
func (in *instance) closest(candidates []*instance) []*instance {
	if same := filter(candidates, func(other *instance) bool { return other.environment == in.environment }); len(same) > 0 {
		return same
	}
	return candidates
}

// readState adds a dependency on a producer whose state the instance reads, and makes the producer record the outputs that are read.
func (in *instance) readState(producer *instance, outputs []string) {
	d := in.dependOn(producer)
	if d == nil {
		return
	}
	d.readsState = true
	for _, name := range outputs {
		// A recorded output is committed to Git. The module reads the value from the state and does not need the record, so an output
		// with a name like "password" is left out even if it is not marked as sensitive.
		if producer.canObserve(name) && !looksSecret(name, document.NewString("placeholder")) {
			producer.observed = lists.AppendNew(producer.observed, name)
		}
	}
}

// canObserve reports whether the instance's Receipt can hold an output.
func (in *instance) canObserve(output string) bool {
	o, declared := in.module.Output(output)
	if !declared || o.Secret {
		return false
	}
	return in.existing == nil || slices.Contains(in.existing.Outputs, output)
}

// dependOn returns the edge to a producer, adding it if necessary. It returns nil if the producer is the instance itself, or if the
// edge would close a cycle.
func (in *instance) dependOn(producer *instance) *dependency {
	if i := slices.IndexFunc(in.dependencies, func(d *dependency) bool { return d.producer == producer }); i >= 0 {
		return in.dependencies[i]
	}
	if producer == in {
		return nil
	}
	if in.consumed && producer.reaches(in, map[*instance]bool{}) {
		in.remarks.Add(noteCycle, in.place(producer.name))
		return nil
	}
	d := &dependency{producer: producer}
	in.dependencies = append(in.dependencies, d)
	producer.consumed = true
	return d
}

// reaches reports whether wanted is a direct or indirect producer.
func (in *instance) reaches(wanted *instance, seen map[*instance]bool) bool {
	seen[in] = true
	return slices.ContainsFunc(in.dependencies, func(d *dependency) bool {
		return d.producer == wanted || (!seen[d.producer] && d.producer.reaches(wanted, seen))
	})
}

// skipDependents skips the direct and indirect consumers of skipped instances. A consumer's document cannot refer to a producer
// that has no Unit, and a later init could not add the reference, because init never overwrites a document.
func (s instanceSet) skipDependents() {
	consumers := map[*instance][]*instance{}
	for _, in := range s.instances {
		for _, d := range in.dependencies {
			consumers[d.producer] = append(consumers[d.producer], in)
		}
	}
	seen := map[*instance]bool{}
	for pending := filter(s.instances, (*instance).skipped); len(pending) > 0; pending = pending[1:] {
		for _, in := range consumers[pending[0]] {
			if !seen[in] && !in.skipped() {
				in.skip(askProducer, in.home)
				seen[in] = true
				pending = append(pending, in)
			}
		}
	}
}
