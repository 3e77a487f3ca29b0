package adopt

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A dependency is an edge from a consumer to a producer.
type dependency struct {
	producer *instance
	// readsState is true if the consumer reads the producer's state; outputs are the recordable outputs that it reads there.
	readsState bool
	outputs    []string
	// referenced is true if a variable already refers to the producer's Receipt.
	referenced bool
}

// A stateRead is one evaluated terraform_remote_state or tfe_outputs data source.
type stateRead struct {
	name    string
	address stateAddress
	outputs []string
}

// mayMatchLater reports whether the read could match an instance once the question about its state is answered.
func (read stateRead) mayMatchLater(in *instance) bool {
	b := in.module.Backend
	if b == nil || !in.skipped() || in.state.backend != "" || isUnknown(read.address.parts()[0]) {
		return false
	}
	return newStateAddress(b.Type, b.Settings, "").backend == read.address.backend &&
		strings.Contains(read.address.settings["key"], b.Settings["key"]) &&
		strings.HasPrefix(read.address.settings["key"], b.Settings["workspace_key_prefix"])
}

// linkInstances completes the variables of all instances and finds the dependencies between them.
func (a *adoption) linkInstances() {
	for _, in := range a.instances {
		if in.terragrunt != nil {
			a.readTerragruntInputs(in)
			a.linkTerragrunt(in)
		}
		in.completeVariables()
		a.linkAtlantis(in)
		if !in.skipped() {
			a.linkRemoteStates(in)
		}
		in.dropExternalOrder()
	}
}

// dropExternalOrder removes the edges to other environments that carry no value, because dependsOn cannot express them.
func (in *instance) dropExternalOrder() {
	in.dependencies = filter(in.dependencies, func(d *dependency) bool {
		keep := d.readsState || d.referenced || in.environmentOf(d.producer) == ""
		if !keep {
			in.remarks.add(noteOtherEnvironment, in.place(d.producer.environment+"/"+d.producer.name))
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

func (a *adoption) linkRemoteStates(in *instance) {
	answers := in.answers(a.Answers.RemoteStates)
	for _, dir := range answers {
		if dir != "" {
			in.readState(in.closest(a.instancesAt(dir))[0], nil)
		}
	}
	s := newScope(in.syntaxOf(in.dir), cty.StringVal(cmp.Or(in.workspace, defaultWorkspace)), in.values())
	for _, read := range a.stateReads(s, []string{in.dir}) {
		producers := in.closest(filter(a.instances, func(other *instance) bool { return other.state.mayBe(read.address) }))
		switch {
		case len(producers) == 1:
			in.readState(producers[0], read.outputs)
		case len(answers) > 0:
		case slices.ContainsFunc(producers, (*instance).skipped), slices.ContainsFunc(a.instances, read.mayMatchLater):
			in.skip(askPossibleProducer, in.home)
		default:
			in.remarks.add(noteUnknownState, in.place(read.name))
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

// stateReads returns the states that a module and its local modules read. The last element of stack is the module's directory.
func (repo *repository) stateReads(s scope, stack []string) (reads []stateRead) {
	for _, key := range slices.Sorted(maps.Keys(s.states)) {
		kind, name, _ := strings.Cut(key, ".")
		block := s.states[key]
		for _, each := range s.repetitions(block) {
			read := stateRead{name: name, address: each.stateAddress(kind, block)}
			if block["defaults"] == nil { // otherwise an output may be absent
				read.outputs = s.outputs[key]
			}
			reads = append(reads, read)
		}
	}
	dir := stack[len(stack)-1]
	calls := repo.moduleAt(dir).Calls
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		child := path.Join(dir, calls[name])
		if slices.Contains(stack, child) ||
			!slices.ContainsFunc(repo.withLocalModules(child), func(dir string) bool { return len(repo.syntaxOf(dir).states) > 0 }) {
			continue
		}
		for _, each := range s.repetitions(s.calls[name]) {
			arguments := map[string]cty.Value{}
			for argument, attribute := range s.calls[name] {
				arguments[argument] = each.evaluate(attribute.Expr)
			}
			reads = append(reads, repo.stateReads(newScope(repo.syntaxOf(child), s.workspace, arguments), append(stack, child))...)
		}
	}
	return reads
}

func (s scope) stateAddress(kind string, block hcl.Attributes) stateAddress {
	workspace, settings := stringOf(s.argument(block, "workspace")), map[string]string{}
	if kind == "tfe_outputs" {
		settings["organization"] = cmp.Or(stringOf(s.argument(block, "organization")), unknown)
		return newStateAddress("remote", settings, workspace)
	}
	for name, value := range fieldsOf(s.argument(block, "config")) {
		settings[name] = stringOf(value)
		for field, nested := range fieldsOf(value) {
			settings[name+"."+field] = stringOf(nested)
		}
	}
	return newStateAddress(stringOf(s.argument(block, "backend")), settings, workspace)
}

func (in *instance) readState(producer *instance, outputs []string) {
	d := in.dependOn(producer)
	if d == nil {
		return
	}
	d.readsState = true
	for _, name := range outputs {
		// The dependency works without the value, so an output with a name like "password" stays out of Git even if it is unmarked.
		if producer.canObserve(name) && !looksSecret(name, document.NewString("placeholder")) {
			d.outputs, producer.observed = appendNew(d.outputs, name), appendNew(producer.observed, name)
		}
	}
}

// canObserve reports whether the instance's Receipt can hold an output.
func (in *instance) canObserve(output string) bool {
	o, declared := in.module.Output(output)
	return declared && !o.Secret && (in.existing == nil || slices.Contains(in.existing.Outputs, output))
}

// dependOn returns the edge to a producer, adding it if necessary. It returns nil if documents cannot express the edge.
func (in *instance) dependOn(producer *instance) *dependency {
	if i := slices.IndexFunc(in.dependencies, func(d *dependency) bool { return d.producer == producer }); i >= 0 {
		return in.dependencies[i]
	}
	switch {
	case producer == in:
	case producer.reaches(func(other *instance) bool { return other == in }, map[*instance]bool{}):
		in.remarks.add(noteCycle, in.place(producer.name))
	default:
		d := &dependency{producer: producer}
		in.dependencies = append(in.dependencies, d)
		return d
	}
	return nil
}

// reaches reports whether a direct or indirect producer satisfies wanted.
func (in *instance) reaches(wanted func(*instance) bool, seen map[*instance]bool) bool {
	seen[in] = true
	return slices.ContainsFunc(in.dependencies, func(d *dependency) bool {
		return wanted(d.producer) || !seen[d.producer] && d.producer.reaches(wanted, seen)
	})
}

// skipDependents skips the consumers of skipped instances. Documents are never overwritten, so the edge could not be added later.
func (a *adoption) skipDependents() {
	for _, in := range a.instances {
		if !in.skipped() && in.reaches((*instance).skipped, map[*instance]bool{}) {
			in.skip(askProducer, in.home)
		}
	}
}
