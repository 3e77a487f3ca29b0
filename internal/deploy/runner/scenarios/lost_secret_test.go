package scenarios

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/command"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A carrier is the way in which a secret reaches a Terraform variable.
type carrier uint64

const (
	bySecretEnv carrier = iota
	// This one is a variable of the job whose name suggests a secret.
	_
	// byWorkflow is one that only the workflow shows to be a secret. The forge masks it in the job that has it.
	byWorkflow
	carriers
)

// A past is the way in which the run that deployed the secret has ended.
type past uint64

const (
	failed past = iota
	// uncounted is the success of an earlier release, which counted no secrets.
	uncounted
	counted
	pasts
)

// embeddings are the expressions in which a module uses a secret V.
var embeddings = []string{
	`V`, `"smtp://app:${V}@mail"`, `base64encode(V)`, `["a", V]`, `{ nested = [{ key = V }] }`, `jsonencode({ key = V, list = [V] })`,
	`"first\nkey=${V}\nlast\n"`, `["first\n${V}\n"]`, `jsonencode({ text = "first\n${V}\n" })`,
}

// A leakingModule is a Terraform Unit whose state has a canary from a variable that is not sensitive.
type leakingModule struct {
	leakingScript
	carrier  carrier
	past     past
	variable string
	// uses are the attributes with the secret.
	uses string
}

// loseSecret deploys a secret with the real tool. Jobs without that secret then check for drift, and plan and deploy a change, which may
// remove the secret's variable or a resource.
func loseSecret(t *testing.T, seed uint64) {
	m := leakingModule{leakingScript: newLeakingScript(t, seed),
		carrier: carrier(seed) % carriers, past: past(seed+seed/uint64(carriers)) % pasts, variable: "mail_key"}
	if m.carrier == byWorkflow {
		m.variable = "licence"
	}
	for _, i := range m.random.Perm(len(embeddings))[:4] {
		m.uses += fmt.Sprintf("use%d = %s\n", i, embeddings[i])
	}
	m.deployWithSecret()

	m.giveJob("")
	if m.carrier != bySecretEnv && m.past != failed {
		m.drift()
		m.checkQuotes("an issue", fmt.Sprint(m.forge.Issues()))
	}
	removes := m.carrier == bySecretEnv || m.random.IntN(2) == 0
	m.writeUnit("")
	m.writeModule(removes, "new-size", m.random.IntN(2), "true")
	m.Do("push")
	m.plan()
	comment := fmt.Sprint(m.forge.Comments(1))
	m.checkQuotes("a comment", comment)
	if !strings.Contains(comment, `"new-size"`) || !strings.Contains(comment, "old values are hidden") {
		t.Fatalf("want the new value, and the reason for the hidden ones:\n%s", comment)
	}
	m.job(0, "push", nil)
	m.checkHistory()
	if record := m.At("observed/dev").Files[records.DeploymentPath("app")]; strings.Contains(record, m.variable) {
		t.Errorf("the secret has left the state, but the record still counts it:\n%s", record)
	}
}

// rotations are the expressions in which a module uses a secret V that is rotated. SIZE changes at the same time.
var rotations = []string{
	`jsonencode([{ name = "web", environment = [{ name = "REGION", value = "stays-visible" }, { name = "KEY", value = V }] }])`,
	`{ (V) = "admin", SIZE = "stays-visible" }`,
	`jsonencode([for name, value in { a = "SIZE", SIZE = "b", z = V } : { name = name, value = value }])`,
	`jsonencode({ outer = jsonencode([{ value = "stays-visible" }, { value = "smtp://app:${V}@mail" }]) })`,
	`jsonencode({ users = { other = "stays-visible", (V) = { size = "SIZE" } } })`,
	`[for name in distinct(["old-size", "SIZE", "key"]) : { name = name, value = name == "key" ? V : "stays-visible" }]`,
}

// rotateSecret deploys a secret with the real tool. A job with its successor then plans and deploys a change. The module uses the secret
// in one way, because any use that is recognized hides it in all others.
func rotateSecret(t *testing.T, seed uint64) {
	m := leakingModule{leakingScript: newLeakingScript(t, seed), carrier: bySecretEnv, past: counted, variable: "mail_key"}
	use := "use = " + rotations[seed%uint64(len(rotations))] + "\n"
	m.uses = strings.ReplaceAll(use, "SIZE", "old-size")
	m.deployWithSecret()

	m.giveJob("made-up-successor")
	m.uses = strings.ReplaceAll(use, "SIZE", "new-size")
	m.writeModule(false, "new-size", 1, "true")
	m.Do("push")
	m.plan()
	comment := fmt.Sprint(m.forge.Comments(1))
	m.checkQuotes("a comment", comment)
	if !strings.Contains(comment, `"old-size"`) || strings.Contains(use, "stays-visible") != strings.Contains(comment, "stays-visible") {
		t.Errorf("want the values that are no secret:\n%s", comment)
	}
	m.job(0, "push", nil)
	m.checkHistory()
}

func (m leakingModule) deployWithSecret() {
	m.giveJob(m.value)
	if m.carrier == bySecretEnv {
		m.writeUnit("secretEnv: {TF_VAR_mail_key: MAIL}, ")
	} else {
		m.writeUnit("")
	}
	if m.past == failed {
		m.writeModule(false, "old-size", 1, "false")
		m.Do("push; ! converge -e dev --yes")
	} else {
		m.writeModule(false, "old-size", 1, "true")
		m.Do("deploy dev")
	}
	if m.carrier != byWorkflow {
		m.checkQuotes("the log of a deployment", m.Stderr)
	}
	if m.past == uncounted {
		m.Do("checkout observed/dev; remove " + records.DeploymentPath("app") + "; finish")
	}
}

// giveJob sets the value that the following jobs have for the secret.
func (m leakingModule) giveJob(secret string) {
	tool, name := hosttest.Tool(m.T, "terraform"), "TF_VAR_"+m.variable
	if m.carrier == bySecretEnv {
		name = "MAIL"
	}
	m.Configure = func(c *engine.Config) {
		c.Env = append(c.Env, name+"="+secret, "HOME="+m.dir, hosttest.LazyGC, hosttest.OneProcessor())
		if m.carrier == byWorkflow || m.past != counted { // without a count, only the workflow names the missing variable
			c.WorkflowSecrets = []string{name}
		}
		c.Masker.Add(driver.SecretsFromEnv(c.Env)...)
		c.Drivers["Terraform"] = terraform.New(terraform.Options{Env: c.Env, Mask: c.Masker, Tool: tool})
	}
}

func (m leakingModule) writeUnit(fields string) {
	m.Write("deployment/environments/dev/units/app.yaml", fmt.Sprintf(`{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, metadata: {name: app}, `+
		`spec: {%ssource: {path: app}, terraform: {backend: {path: %q}, variables: {}, observeOutputs: []}}}`, fields, filepath.Join(m.dir, "state")))
}

// writeModule writes the root module, with a number of copies of the secret. Its apply ends with a command.
func (m leakingModule) writeModule(withoutVariable bool, size string, copies int, last string) {
	declaration, value := fmt.Sprintf("variable %q {}", m.variable), "var."+m.variable
	if withoutVariable {
		declaration, value = "", `"moved"`
	}
	m.Write("app/main.tf", fmt.Sprintf(`terraform {
  backend "local" {}
}
%s
locals {
  uses = {
%s  }
}
resource "terraform_data" %q { input = merge(local.uses, { size = %q }) }
resource "terraform_data" "copy" {
  count            = %d
  triggers_replace = local.uses
}
resource "terraform_data" "last" {
  depends_on = [terraform_data.%[3]s, terraform_data.copy]
  provisioner "local-exec" { command = %[6]q }
}
output "unrecorded" { value = local.uses }
`, declaration, strings.ReplaceAll(m.uses, "V", value), marker, size, copies, last))
}

// An earlier release has recorded two keys, one after the other. A refusal of the first would hide nothing.
func TestRollbackMayRecordAKeyAgain(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	giveJob := func(key string, workflowSecrets ...string) {
		w.Configure = func(c *engine.Config) {
			c.Env, c.WorkflowSecrets = append(c.Env, "MAPS_KEY="+key), workflowSecrets
			c.Masker.Add(key)
			c.Drivers["Command"] = command.New(command.Options{Env: c.Env, Mask: c.Masker})
		}
	}
	w.Write("deployment/environments/dev/units/app.yaml", `{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: app}, spec: {`+
		`source: {path: app}, observeOutputs: [maps], commands: {apply: 'echo "{\"maps\": \"$MAPS_KEY\"}" > "$GITOPSCTR_OUTPUTS"'}}}`)
	giveJob("first-key")
	w.Do("write app/release v1; deploy dev; prints holds a value that this run redacts; mark good desired/dev")
	giveJob("second-key")
	w.Do("write app/release v2; deploy dev")
	giveJob("third-key", "MAPS_KEY")
	w.Do(`write app/release v3; push; ! converge -e dev --yes; prints the output "maps" contains the value of MAPS_KEY`)
	giveJob("first-key", "MAPS_KEY")
	w.Do("rollback -e dev --to ${good} --reason broken --converge --yes; show observed/dev:units/app.yaml; stdout first-key")
}
