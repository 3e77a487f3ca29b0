package workflows

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
)

// An estate is a lab with the real tools, a bucket for their states, and the current workflow for dev and a promoted prod. As the manual
// prescribes, the jobs of NAME-plan have an identity that may only read.
type estate struct {
	*lab
	bucket *backendtest.Server
}

var estateEnvironments = []string{"dev", "prod"}

func newEstate(t *testing.T) *estate {
	t.Helper()
	e := &estate{lab: newLab(t), bucket: backendtest.Start(t)}
	terraform := os.Getenv("GITOPSCTR_TEST_NEW_TERRAFORM")
	if terraform == "" {
		hosttest.Missing(t, "use_lockfile needs a recent Terraform; hack/test.sh --all installs it")
	}
	hosttest.Tool(t, "tofu")
	check(t, os.Remove(e.path("bin/terraform")))
	check(t, os.Symlink(terraform, e.path("bin/terraform")))

	e.env = append(e.env, e.bucket.Env("no-identity")...)
	e.credentials = map[string][]string{}
	for _, name := range estateEnvironments {
		e.credentials[name] = e.bucket.Env(backendtest.Deployer)
		e.credentials[name+"-plan"] = e.bucket.Env(backendtest.Reader)
	}
	e.document("gitopsctr.yaml", "gitopsctr.io/v1", "Project", "lab", "{effectLease: null}")
	e.document("deployment/environments/dev/environment.yaml", "gitopsctr.io/v1", "Environment", "dev",
		"{changeGate: none, policy: {destroy: approve}}")
	e.document("deployment/environments/prod/environment.yaml", "gitopsctr.io/v1", "Environment", "prod",
		"{changeGate: none, promotion: {allowedSources: [dev]}, policy: {promote: proven, reviewedPlan: require}}")
	e.play("mkdir .github; gitopsctr create workflow --action " + actionRepository + "@current; push")
	return e
}

func (e *estate) document(file, api, kind, name, spec string) {
	writeFile(e.t, e.path("clone/"+file), fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: %s\n", api, kind, name, spec))
}

// A root is a Terraform Unit of both environments. Its one resource has its name, and stores its version and workspace.
type root struct {
	name, tool string
	store
	terragrunt bool
	// generates is set if Terragrunt generates the backend block. Otherwise it passes the settings to init.
	generates bool
	// dependency names the root whose output a Terragrunt unit reads, or is "".
	dependency string
}

// A store says where the states of a root are.
type store struct {
	backend string
	// workspaces is set if each environment has a workspace. Otherwise each has a key or prefix.
	workspaces bool
}

// key returns the setting of the backend that locates the root's states, and its value.
func (r root) key(environment string) (setting, value string) {
	setting = map[string]string{"s3": "key", "gcs": "prefix"}[r.backend]
	if r.workspaces {
		return setting, r.name
	}
	return setting, environment + "/" + r.name
}

func (r root) workspace(environment string) string {
	if r.workspaces {
		return environment
	}
	return ""
}

// object returns the name of the root's state in the bucket.
func (r root) object(environment string) string {
	_, key := r.key(environment)
	switch {
	case r.backend == "gcs":
		return key + "/" + cmp.Or(r.workspace(environment), "default") + ".tfstate"
	case r.workspaces:
		return "env:/" + environment + "/" + key
	}
	return key
}

// value returns the input of the root's resource, in quotes.
func (r root) value(environment, version string) string {
	return fmt.Sprintf(`"%s %s in %s"`, r.name, version, cmp.Or(r.workspace(environment), "default"))
}

// write writes a version of the root's module, and its documents.
func (e *estate) write(r root, version string) {
	dir := e.path("clone/services/" + r.name)
	module := fmt.Sprintf("resource \"terraform_data\" %q { input = \"%[1]s %s in ${terraform.workspace}\" }\n", r.name, version) +
		fmt.Sprintf("output \"name\" { value = %q }\n", r.name)
	if r.dependency != "" {
		module += "variable \"upstream\" {}\noutput \"upstream\" { value = \"reads ${var.upstream}\" }\n"
	}
	if r.terragrunt {
		hosttest.Tool(e.t, "terragrunt")
		writeFile(e.t, dir+"/terragrunt.hcl", r.terragruntConfiguration())
	}
	if !r.generates {
		module += fmt.Sprintf("terraform {\nbackend %q {\n%s}\n}\n", r.backend, backendtest.Arguments(r.backend))
	}
	writeFile(e.t, dir+"/main.tf", module)
	for _, environment := range estateEnvironments {
		e.document(r.file(environment), "unit.gitopsctr.io/v1", "Terraform", r.name, r.spec(environment))
	}
}

func (r root) file(environment string) string {
	return "deployment/environments/" + environment + "/units/" + r.name + ".yaml"
}

func (r root) terragruntConfiguration() string {
	setting, key := r.key(`${get_env("STAGE")}`)
	configuration := fmt.Sprintf("remote_state {\nbackend = %q\nconfig = {\n%s%s = \"%s\"\n}\n", r.backend, backendtest.Arguments(r.backend), setting, key)
	if r.generates {
		configuration += "generate = { path = \"backend.tf\", if_exists = \"overwrite\" }\n"
	}
	configuration += "}\n"
	if r.dependency != "" {
		configuration += fmt.Sprintf("dependency \"d\" { config_path = \"../%s\" }\ninputs = { upstream = dependency.d.outputs.name }\n", r.dependency)
	}
	return configuration
}

func (r root) spec(environment string) string {
	setting, key := r.key(environment)
	fields := []string{"source: {path: services/" + r.name + "}"}
	settings := []string{"tool: " + r.tool, "variables: {}", "observeOutputs: []"}
	if r.workspaces {
		settings = append(settings, "workspace: "+environment)
	}
	if r.terragrunt {
		fields = append(fields, "env: {STAGE: "+environment+"}")
		settings = append(settings, "terragrunt: {}", "backend: {}")
	} else {
		settings = append(settings, fmt.Sprintf("backend: {%s: %s}", setting, key))
	}
	if r.dependency != "" {
		fields = append(fields, fmt.Sprintf("inputs: {d: {fromReceipt: {unit: %s, pointer: /applied/path, dryFallback: services/%[1]s}}}", r.dependency))
	}
	return fmt.Sprintf("{%s, terraform: {%s}}", strings.Join(fields, ", "), strings.Join(settings, ", "))
}

// drift changes the resource of a deployed root behind the tool's back.
func (e *estate) drift(r root, environment, version string) {
	e.t.Helper()
	e.wantLive(r, environment, version)
	state := e.bucket.Object(r.object(environment))
	e.bucket.Put(r.object(environment), strings.ReplaceAll(state, r.value(environment, version), r.value(environment, "edited")))
}

func (e *estate) wantLive(r root, environment, version string) {
	e.t.Helper()
	if state := e.bucket.Object(r.object(environment)); !strings.Contains(state, r.value(environment, version)) {
		e.t.Fatalf("want %s in %s, got %q; the bucket has %q", r.value(environment, version), r.object(environment), state, e.bucket.Names())
	}
}

// wantJobs runs the workflow. Exactly the given jobs must run and pass, and their logs must have each of the texts.
func (e *estate) wantJobs(trigger, jobs string, texts ...string) {
	e.t.Helper()
	run := e.runWorkflow(trigger)
	log := strings.Join(strings.Fields(run.log.String()), " ")
	missing := slices.DeleteFunc(texts, func(text string) bool { return strings.Contains(log, text) })
	if got := strings.Join(run.jobs, " "); got != jobs || len(missing) > 0 {
		e.t.Errorf("%s: want the jobs %q, got %q; their logs lack %q\n%s", trigger, jobs, got, missing, run.log.String())
	}
}

// creation returns the line of a plan that creates the root's resource.
func (r root) creation(environment, version string) string {
	return "+ input = " + r.value(environment, version)
}

// update returns the line of a plan that changes the root's resource from one version to another.
func (r root) update(environment, from, to string) string {
	return "~ input = " + r.value(environment, from) + " -> " + r.value(environment, to)
}

// destruction returns the line of a plan that destroys the root's resource.
func (r root) destruction() string { return "terraform_data." + r.name + " will be destroyed" }
