package terraform

import (
	"bytes"
	"errors"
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
	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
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

// A secretTally compares the secrets in the variables of a run with those of the Unit's earlier runs.
type secretTally struct {
	// counts are the SecretCounts of a deployment.
	counts map[string]int64
	// lost are the sorted variables that may have put a secret into the state, and now lack it.
	lost []string
}

// tallySecrets must be called before the plan, which adds further values to the mask.
func (c *cli) tallySecrets() secretTally {
	count := c.secretCounter()
	given := c.countSecrets(count)
	history := c.unit.Previous.Secrets
	var tally secretTally
	for name, before := range history.Counts {
		if given[name] < before {
			tally.lost = append(tally.lost, name)
		}
	}
	for _, carrier := range c.uncountedCarriers() {
		if value, _ := driver.Lookup(c.env, carrier); count(value) == 0 {
			tally.lost = append(tally.lost, strings.TrimPrefix(carrier, variablePrefix))
		}
	}
	tally.lost = slices.Compact(slices.Sorted(slices.Values(tally.lost)))

	for _, name := range tally.lost {
		// Only a workflow shows that some values are secrets, so a run outside it must not forget them.
		if value, _ := driver.Lookup(c.options.Env, variablePrefix+name); value != "" && c.unit.WorkflowSecrets == nil {
			given[name] = max(given[name], history.Counts[name])
		}
	}
	maps.DeleteFunc(given, func(name string, n int64) bool { return n == 0 || !exposes(c.module, name) })
	// Empty counts are recorded only if later runs would otherwise have to guess.
	if len(given)+len(c.declaredCarriers(c.unit.Spec))+len(carriers(c.unit.WorkflowSecrets, unknownModule)) > 0 {
		tally.counts = given
	}
	return tally
}

// hidesOld reports whether the run must hide old values.
func (t secretTally) hidesOld() bool { return len(t.lost) > 0 }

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

// uncountedCarriers returns the environment variables through which a run without recorded counts may have deployed a secret. That is a
// run of an earlier release, one that has failed, or the apply that preceded the Unit's adoption.
func (c *cli) uncountedCarriers() (names []string) {
	previous := c.unit.Previous
	for _, run := range c.unit.History.UncountedRuns() {
		names = slices.Concat(names, c.declaredCarriers(run.Spec), c.earlierWorkflowCarriers(run))
	}
	if previous.Secrets.Counts == nil || previous.Dirty {
		names = append(names, carriers(c.unit.WorkflowSecrets, c.module)...)
	}
	return names
}

// declaredCarriers returns the entries of a spec's secretEnv that can set a variable. Terragrunt can read any of them with get_env.
func (c *cli) declaredCarriers(spec *document.Node) (names []string) {
	for _, entry := range resource.SettingsOf(spec).SecretEnv {
		if strings.HasPrefix(entry.Name, variablePrefix) || c.spec.Terraform.Terragrunt != nil {
			names = append(names, entry.Name)
		}
	}
	return names
}

// carriers returns those of some environment variables that set a variable which a module exposes.
func carriers(names []string, module *config.Module) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		variable, sets := strings.CutPrefix(name, variablePrefix)
		return !sets || !exposes(module, variable)
	})
}

// earlierWorkflowCarriers returns the carriers of an earlier run among the secrets of its workflow and of the present one. Its variable may
// be gone or sensitive now. If its module cannot be read, any variable counts.
func (c *cli) earlierWorkflowCarriers(run driver.EarlierRun) []string {
	all := carriers(slices.Concat(c.unit.WorkflowSecrets, run.WorkflowSecrets), unknownModule)
	if len(all) == 0 {
		return nil
	}
	commit, err := run.Commit()
	if err != nil {
		return all
	}
	dir := path.Clean(document.As[spec](run.Spec).Source.Path)
	return carriers(all, config.ReadModule(commit, dir, c.tool.Product == tools.OpenTofu))
}

// recorded returns the counts after a plan was applied. A partial apply may leave the secrets of earlier runs in the state.
func (t secretTally) recorded(p *plans.Plan, previous map[string]int64) map[string]int64 {
	if p.Partial == "" || len(previous) == 0 {
		return t.counts
	}
	counts := maps.Clone(previous)
	for name, n := range t.counts {
		counts[name] = max(counts[name], n)
	}
	return counts
}

// warning explains the hidden values of a plan, or is "".
func (t secretTally) warning(c driver.Changes) string {
	if !t.hidesOld() || c.Update+c.Replace+c.Destroy+c.Outputs == 0 {
		return ""
	}
	return fmt.Sprintf("The plan's old values are hidden, because the state may have a secret of %s that this run lacks:\n"+
		"Deploy each variable that gets a secret with `sensitive = true` to see the others.", wording.All(t.lost))
}

// quoteInstead makes the error of a command quote an excerpt of another version of its output. Without a diagnostic, as after a timeout,
// the excerpt is the end of the plan.
func quoteInstead(err error, output string) {
	failure, ok := errors.AsType[*driver.Error](err)
	if !ok {
		return
	}
	quoted := excerpt.Builder{Terraform: true}
	for line := range strings.SplitSeq(output, "\n") {
		quoted.Add(line)
	}
	if status, _, quotes := strings.Cut(failure.Detail, "\n"); quotes {
		failure.Detail = status + "\n" + quoted.String()
	}
}
