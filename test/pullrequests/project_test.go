package pullrequests

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
)

// A setup is the part of a project that its pull requests do not change.
type setup struct {
	tool   string
	layout layout
	way    way
	policy bool
	// mocks is set if the dependency blocks of Terragrunt have mock outputs for plans, which are merged with the state.
	mocks bool
	// format is that of all references to single values, or "".
	format string
}

// A layout says where the Units are declared.
type layout string

const (
	direct  layout = "direct"
	stacked layout = "stack"  // all Units belong to one Stack
	shared  layout = "shared" // net is in another environment
)

// A way is the means by which a root reads its producer.
type way string

const (
	byReference  way = "fromReceipt"
	byFallback   way = "dryFallback"
	byState      way = "state"
	byTerragrunt way = "terragrunt"
)

// setupOf returns the setup of a seed. Twelve consecutive seeds have each layout with each way.
func setupOf(seed uint64, tools []string) setup {
	random := rand.New(rand.NewPCG(seed, 0))
	return setup{tool: tools[(seed+seed/4+seed/8)%uint64(len(tools))], policy: random.IntN(2) == 0, mocks: seed/4%2 == 0,
		layout: []layout{direct, stacked, shared}[seed%3], way: []way{byReference, byFallback, byState, byTerragrunt}[seed%4],
		format: []string{"", "f-{}", "f-{}"}[random.IntN(3)]}
}

// environments returns the environments in the order of their deployment.
func (s setup) environments() []string {
	if s.layout == shared {
		return []string{"shared", "dev"}
	}
	return []string{"dev"}
}

// A project has the roots net, db and app, each of which reads the one before. The Command job and the chart site read db.
// The roots db and app pass the zones of their producer to the shared module placement.
type project struct {
	setup
	net, db, app *root
	job, site    *reader
	placement    string // the code of that module
}

// A reader is a Unit that takes values from a producer.
type reader struct {
	name, producer string
	// reads has the path of an output, such as zones/a, for each of the reader's own names.
	reads map[string]string
	// formats replaces the format of the setup for some of those names.
	formats map[string]string
	// text is appended to the reader's main file.
	text string
}

// A root is a Terraform module and its Unit. Its code has each value that it reads as a local value.
type root struct {
	reader
	// size is the value of the variable, or nil for its default.
	size               any
	resources, outputs map[string]string
	zones              map[string]string // the expressions of the output zones
	// subject is the value that the pull request is about.
	subject string
}

func newProject(s setup) *project {
	return &project{setup: s, net: newRoot("net", ""), db: newRoot("db", "net"), app: newRoot("app", "db"),
		job: newReader("job", "db"), site: newReader("site", "db"), placement: placement}
}

const placement = `variable "zones" {
  type = map(string)
  validation {
    condition     = length(var.zones) > 1
    error_message = "One zone is not enough."
  }
}
resource "terraform_data" "anchor" { triggers_replace = [1, var.zones["b"]] }
`

// placementSource returns the path from a root to that module. Terragrunt copies only the unit's directory, so each has its own.
func (p *project) placementSource() string {
	if p.way == byTerragrunt {
		return "./placement"
	}
	return "../modules/placement"
}

func newReader(name, producer string) *reader {
	r := &reader{name: name, producer: producer, reads: map[string]string{}, formats: map[string]string{}}
	if producer != "" {
		r.reads = map[string]string{"id": "id", "label": "label", "zone": "zones/a"}
	}
	return r
}

func newRoot(name, producer string) *root {
	r := &root{reader: *newReader(name, producer), subject: "label", zones: map[string]string{"a": `"north"`, "b": `"south"`},
		resources: map[string]string{"server": "triggers_replace = [1]", "spare": "input = var.size"},
		outputs:   map[string]string{"id": "terraform_data.server.id", "label": `"` + name + `"`}}
	if producer != "" {
		r.resources["server"] = "triggers_replace = [1, local.id]"
		r.resources["record"] = `triggers_replace = "${local.label}.test"`
		r.resources["subnet"] = "triggers_replace = local.zone"
		r.reads["zones"] = "zones"
	}
	return r
}

func (p *project) roots() []*root { return []*root{p.net, p.db, p.app} }

// readersOf returns the Units that read a root.
func (p *project) readersOf(producer *root) []*reader {
	all := []*reader{&p.db.reader, &p.app.reader, p.job, p.site}
	return slices.DeleteFunc(all, func(r *reader) bool { return r.producer != producer.name })
}

type object = map[string]any

// files returns the repository, whose roots keep their states in a directory.
func (p *project) files(states string) map[string]string {
	files := map[string]string{
		"gitopsctr.yaml":  document("gitopsctr.io/v1", "Project", "shop", object{"effectLease": nil}),
		"job/run.sh":      p.script() + p.job.text,
		"site/Chart.yaml": "{apiVersion: v2, name: site, version: 1.0.0}\n",
		"site/templates/settings.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: site}\ndata:\n" +
			"  id: {{ .Values.id | upper | quote }}\n  label: {{ .Values.label | default \"\" | upper | quote }}\n" + p.site.text,
	}
	for _, r := range p.roots() {
		files[r.name+"/main.tf"] = r.code(p.way, states)
		if r.producer != "" {
			source := p.placementSource()
			files[r.name+"/placement.tf"] = fmt.Sprintf("module \"placement\" {\n  source = %q\n  zones = local.zones\n}\n", source)
			files[path.Join(r.name, source, "main.tf")] = p.placement
		}
		if p.way == byTerragrunt {
			files[r.name+"/terragrunt.hcl"] = r.terragrunt(p.mocks)
		}
	}
	for _, name := range p.environments() {
		spec := object{"changeGate": "none"}
		if p.policy { // one that blocks nothing, so that the merge shows every loss
			spec["policy"] = object{"reviewedPlan": "warn", "equalInputs": "carry"}
		}
		files["deployment/environments/"+name+"/environment.yaml"] = document("gitopsctr.io/v1", "Environment", name, spec)
	}
	const unitAPI = "unit.gitopsctr.io/v1"
	templates := object{}
	for name, spec := range p.specs() {
		kind := map[string]string{"job": "Command", "site": "KubernetesManifests"}[name]
		if kind == "" {
			kind = "Terraform"
		}
		if p.layout == stacked {
			templates[name] = object{"apiVersion": unitAPI, "kind": kind, "spec": spec}
			continue
		}
		files[path.Join("deployment/environments", p.environmentOf(name), "units", name+".yaml")] = document(unitAPI, kind, name, spec)
	}
	if p.layout == stacked {
		files["deployment/stack-templates/service.yaml"] = document("gitopsctr.io/v1", "StackTemplate", "service", object{"unitTemplates": templates})
		files["deployment/environments/dev/stacks/shop.yaml"] = document("gitopsctr.io/v1", "Stack", "shop", object{"template": "service"})
	}
	return files
}

// script returns the code of the Command. It fails unless its value is formatted exactly once.
func (p *project) script() string {
	if p.format == "" {
		return `test -n "$id"` + "\n"
	}
	return "case $id in f-f-*) exit 1;; f-?*) ;; *) exit 1;; esac\n"
}

func (p *project) environmentOf(unit string) string {
	if p.layout == shared && unit == "net" {
		return "shared"
	}
	return "dev"
}

// specs returns the spec of each Unit.
func (p *project) specs() map[string]object {
	specs := map[string]object{
		"job": {"source": object{"path": "job"}, "inputs": p.references(p.job), "commands": object{"apply": "sh -e run.sh", "plan": "sh -n run.sh || exit 1; exit 2"}},
		"site": {"source": object{"path": "site"}, "delivery": object{"mode": "external"},
			"materialize": object{"type": "helm", "releaseName": "site", "namespace": "shop", "values": p.references(p.site)}},
	}
	for _, r := range p.roots() {
		spec, variables := object{"source": object{"path": r.name}}, object{}
		switch {
		case r.producer == "":
		case p.way == byState: // as init writes it; nobody declares the outputs that are read later
			spec["inputs"] = object{"state": p.reference(r.producer, "/applied/sourceRevision"), "id": p.reference(r.producer, "/outputs/id")}
		case p.way == byTerragrunt:
			spec["inputs"] = object{r.producer: p.reference(r.producer, "/applied/path")}
		default:
			variables = p.references(&r.reader)
		}
		if r.size != nil {
			variables["size"] = r.size
		}
		settings := object{"backend": object{}, "variables": variables, "observeOutputs": append(slices.Sorted(maps.Keys(r.outputs)), "zones")}
		if p.way == byTerragrunt {
			settings["terragrunt"] = object{}
		}
		spec["terraform"] = settings
		specs[r.name] = spec
	}
	return specs
}

func (p *project) references(r *reader) object {
	references := object{}
	for name, output := range r.reads {
		target := p.target(r.producer, "/outputs/"+output)
		format := r.formats[name]
		if format == "" && name != "zones" {
			format = p.format
		}
		if format != "" {
			target["format"] = format
		}
		references[name] = object{"fromReceipt": target}
	}
	return references
}

func (p *project) reference(producer, pointer string) object {
	return object{"fromReceipt": p.target(producer, pointer)}
}

func (p *project) target(producer, pointer string) object {
	target := object{"unit": producer, "pointer": pointer}
	if p.way == byFallback {
		target["dryFallback"] = "mock"
	}
	if pointer == "/applied/path" { // as init writes it
		target["dryFallback"] = producer
	}
	if environment := p.environmentOf(producer); environment != "dev" {
		target["environment"] = environment
	}
	return target
}

func document(apiVersion, kind, name string, spec object) string {
	data, _ := json.MarshalIndent(object{"apiVersion": apiVersion, "kind": kind, "metadata": object{"name": name}, "spec": spec}, "", "  ") // plain values
	return string(data)
}

// code returns the root's module.
func (r *root) code(w way, states string) string {
	var code strings.Builder
	fmt.Fprintf(&code, "terraform {\n  backend \"local\" { path = %q }\n}\n", path.Join(states, r.name))
	code.WriteString("variable \"size\" {\n  type = number\n  default = 1\n" +
		"  validation {\n    condition = var.size < 10\n    error_message = \"The size is too large.\"\n  }\n}\n")
	if w == byState && r.producer != "" {
		fmt.Fprintf(&code, "data \"terraform_remote_state\" \"it\" {\n  backend = \"local\"\n  config = { path = %q }\n}\n", path.Join(states, r.producer))
	}
	for _, name := range slices.Sorted(maps.Keys(r.reads)) {
		if w == byState {
			fmt.Fprintf(&code, "locals { %s = data.terraform_remote_state.it.outputs.%s }\n", name, strings.ReplaceAll(r.reads[name], "/", "."))
			continue
		}
		constraint := ""
		if name == "zones" { // Terragrunt passes JSON, which stays a string without a type
			constraint = "type = map(string)"
		}
		fmt.Fprintf(&code, "variable %q { %s }\nlocals { %[1]s = var.%[1]s }\n", name, constraint)
	}
	for _, name := range slices.Sorted(maps.Keys(r.resources)) {
		fmt.Fprintf(&code, "resource \"terraform_data\" %q {\n  %s\n}\n", name, r.resources[name])
	}
	for _, name := range slices.Sorted(maps.Keys(r.outputs)) {
		fmt.Fprintf(&code, "output %q {\n  value = %s\n}\n", name, r.outputs[name])
	}
	code.WriteString("output \"zones\" {\n  value = {\n")
	for _, name := range slices.Sorted(maps.Keys(r.zones)) {
		fmt.Fprintf(&code, "    %s = %s\n", name, r.zones[name])
	}
	return code.String() + "  }\n}\n" + r.text
}

// terragrunt returns the root's terragrunt.hcl. With mocks, it has a mock for each output that the root reads.
func (r *root) terragrunt(mocks bool) string {
	if r.producer == "" {
		return ""
	}
	var inputs string
	mocked := object{}
	for _, name := range slices.Sorted(maps.Keys(r.reads)) {
		inputs += fmt.Sprintf("  %s = dependency.it.outputs.%s\n", name, strings.ReplaceAll(r.reads[name], "/", "."))
		output, _, _ := strings.Cut(r.reads[name], "/")
		mocked[output] = "mock"
	}
	settings := fmt.Sprintf("  config_path = \"../%s\"\n", r.producer)
	if mocks {
		mocked["zones"] = object{"a": "mock", "b": "mock"}
		values, _ := json.Marshal(mocked) // plain values
		settings += fmt.Sprintf("  mock_outputs = %s\n  mock_outputs_allowed_terraform_commands = [\"plan\"]\n"+
			"  mock_outputs_merge_strategy_with_state = \"shallow\"\n", values)
	}
	return "dependency \"it\" {\n" + settings + "}\ninputs = {\n" + inputs + "}\n"
}
