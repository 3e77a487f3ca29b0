package terraform

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// The state keeps a secret that a variable without "sensitive" has brought in, and nothing marks it there. A run that has the secret
// redacts it. One that lacks it would print it as an old value: the plan of a job that only may read, or of the change that removes the
// secret. Git must hold neither a secret nor its hash, so a deployment records how many secrets each such variable had. A later run that
// finds fewer hides all old values; see plans.OldValues.

const variablePrefix = "TF_VAR_"

// unknownModule may have any variable.
var unknownModule = &config.Module{}

// A secretComparison compares the secrets in the variables of a run with those of the Unit's earlier runs.
type secretComparison struct {
	// counts are the SecretCounts of a deployment.
	counts map[string]int64
	// lost are the sorted variables that may have put a secret into the state, and now lack it.
	lost []string
}

// hidesOld reports whether the run must hide old values.
func (s secretComparison) hidesOld() bool { return len(s.lost) > 0 }

// compareSecrets counts the secrets that the run has, and compares them with the Unit's history.
func (c *cli) compareSecrets() secretComparison {
	count := c.secretCounter()
	given := c.countSecrets(count)
	var lost []string
	for name, before := range c.unit.Previous.Secrets.Counts {
		if given[name] < before {
			lost = append(lost, name)
		}
	}
	for _, name := range c.uncountedSecretNames() {
		if value, _ := driver.Lookup(c.env, name); count(value) == 0 {
			lost = append(lost, strings.TrimPrefix(name, variablePrefix))
		}
	}
	return secretComparison{counts: c.countsToRecord(given), lost: lists.Union(lost)}
}

// countsToRecord returns the counts of the exposed variables, given those of all. It returns nil in place of empty counts, unless later runs
// would then have to guess.
func (c *cli) countsToRecord(given map[string]int64) map[string]int64 {
	counts := maps.Clone(given)
	for name, before := range c.unit.Previous.Secrets.Counts {
		// Only a workflow shows that some values are secrets, so a run outside it must not forget them.
		if value, _ := driver.Lookup(c.options.Env, variablePrefix+name); value != "" && c.unit.WorkflowSecrets == nil {
			counts[name] = max(counts[name], before)
		}
	}
	maps.DeleteFunc(counts, func(name string, n int64) bool { return n == 0 || !exposes(c.module, name) })
	if len(counts)+len(c.secretEnvNames(c.unit.Spec))+len(exposedBy(unknownModule, c.unit.WorkflowSecrets)) == 0 {
		return nil
	}
	return counts
}

// exposes reports whether the value of a variable may reach the state without a mark.
func exposes(module *config.Module, name string) bool {
	v, declared := module.Variable(name)
	return (declared || !module.Complete) && !v.Secret && !v.Ephemeral
}

// secretCounter returns a function that counts the values in a text which the run redacts, or which the forge and our comments hide.
func (c *cli) secretCounter() func(text string) int64 {
	ofWorkflow := driver.NewMasker()
	for _, name := range c.unit.WorkflowSecrets {
		value, _ := driver.Lookup(c.options.Env, name)
		ofWorkflow.Add(value)
	}
	return func(text string) int64 { return int64(driver.CountRedacted(text, c.options.Mask, ofWorkflow)) }
}

// countSecrets returns the number of secrets for each variable, in the environment, which has the inputs of Terragrunt, in flags and in var
// files. Values that Git holds do not count, because they match a secret only by chance, and not in every run.
func (c *cli) countSecrets(count func(string) int64) map[string]int64 {
	counts := map[string]int64{}
	for name, value := range driver.Variables(c.env) {
		if variable, sets := strings.CutPrefix(name, variablePrefix); sets {
			counts[variable] += count(value)
		}
	}
	for name, value := range c.extra.assignments() {
		counts[name] += count(value)
	}
	for _, file := range c.moduleVarFiles() {
		data, _ := os.ReadFile(file) // the tool reports a missing file
		if count(string(data)) == 0 || c.isCommitted(file, data) {
			continue
		}
		for name, text := range config.Assignments(file, data) {
			counts[name] += count(text)
		}
	}
	return counts
}

// isCommitted reports whether a file of the checkout has its committed content.
func (c *cli) isCommitted(file string, data []byte) bool {
	name, err := filepath.Rel(c.unit.Checkout.Dir, file)
	if err != nil {
		return false
	}
	commit, err := c.unit.Source.Commit()
	if err != nil {
		return false
	}
	committed, err := fs.ReadFile(commit, filepath.ToSlash(name))
	return err == nil && bytes.Equal(committed, data)
}

// uncountedSecretNames returns the environment variables through which a run without recorded counts may have deployed a secret. That is a
// run of an earlier release, one that has failed, or the apply that preceded the Unit's adoption.
func (c *cli) uncountedSecretNames() (names []string) {
	previous := c.unit.Previous
	for _, run := range c.unit.History.UncountedRuns() {
		names = slices.Concat(names, c.secretEnvNames(run.Spec), c.workflowSecretNames(run))
	}
	if previous.Secrets.Counts == nil || previous.Dirty {
		names = append(names, exposedBy(c.module, c.unit.WorkflowSecrets)...)
	}
	return names
}

// secretEnvNames returns the entries of a spec's secretEnv that can set a variable. Terragrunt can read any of them with get_env.
func (c *cli) secretEnvNames(spec *document.Node) (names []string) {
	for _, entry := range resource.SettingsOf(spec).SecretEnv {
		if strings.HasPrefix(entry.Name, variablePrefix) || c.spec.Terraform.Terragrunt != nil {
			names = append(names, entry.Name)
		}
	}
	return names
}

// exposedBy returns those of some environment variables that set a variable which a module exposes.
func exposedBy(module *config.Module, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		variable, sets := strings.CutPrefix(name, variablePrefix)
		return !sets || !exposes(module, variable)
	})
}

// workflowSecretNames returns the secrets of an earlier run's workflow and of the present one that the module of that run has exposed. Such a
// variable may be gone or sensitive now. If the module cannot be read, any variable counts.
func (c *cli) workflowSecretNames(run driver.EarlierRun) []string {
	all := exposedBy(unknownModule, slices.Concat(c.unit.WorkflowSecrets, run.WorkflowSecrets))
	if len(all) == 0 {
		return nil
	}
	commit, err := run.Commit()
	if err != nil {
		return all
	}
	dir := path.Clean(document.As[spec](run.Spec).Source.Path)
	return exposedBy(config.ReadModule(commit, dir, c.tool.Product == tools.OpenTofu), all)
}

// recorded returns the counts after a plan was applied. A partial apply may leave the secrets of earlier runs in the state.
func (s secretComparison) recorded(p *plans.Plan, previous map[string]int64) map[string]int64 {
	if p.Partial == "" || len(previous) == 0 {
		return s.counts
	}
	counts := maps.Clone(previous)
	for name, n := range s.counts {
		counts[name] = max(counts[name], n)
	}
	return counts
}

// warning explains the hidden values of a plan, or is "".
func (s secretComparison) warning(c driver.Changes) string {
	if !s.hidesOld() || c.Update+c.Replace+c.Destroy+c.Outputs == 0 {
		return ""
	}
	return fmt.Sprintf("The plan's old values are hidden, because the state may have a secret of %s that this run lacks:\n"+
		"Deploy each variable that gets a secret with `sensitive = true` to see the others.", wording.All(s.lost))
}
