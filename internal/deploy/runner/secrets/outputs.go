package secrets

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/visible"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// CheckOutputs refuses planned or applied outputs that contain a secret, because the Receipt would commit it to Git. The other fields of a
// result come from the spec and need no check.
//
// A secret is accepted if the Unit's spec or any of its results has it already, or if its source allows recording it. An undeclared one is
// also accepted if a file of the Unit's commit has it.
func (g *Guard) CheckOutputs(d driver.Driver, u driver.Unit, outputs *document.Node) error {
	recorded := recordedOutputs(u, outputs)
	if len(recorded) == 0 {
		return nil
	}
	for _, s := range g.secretsOf(u) {
		inText := s.matcher()
		reveals := func(text string) bool { return inText(text) || inText(visible.Text(text)) }
		inDocument := func(n *document.Node) bool { return anyText(n, reveals) }
		at := slices.IndexFunc(recorded, func(output document.Field) bool { return inDocument(output.Value) })
		if at < 0 || inDocument(u.Spec) || inDocument(u.Previous.Result) {
			continue
		}
		allowed, err := allowedSecrets(d, u, outputs)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(allowed, reveals) || (s.undeclared && inCommit(u, inText)) {
			continue
		}
		if isRecorded := u.Previous.Secrets.IsRecorded; isRecorded == nil || !isRecorded(inDocument) {
			return refusal(d, recorded[at].Key, s)
		}
	}
	return nil
}

// OutputWarnings returns a warning for each output that CheckOutputs has accepted although it contains a redacted value, unless the source
// allows recording it. Often only the name of a variable suggests that secret, as with TF_VAR_kms_key.
func (g *Guard) OutputWarnings(d driver.Driver, u driver.Unit, outputs *document.Node) (warnings []*report.Explanation) {
	isRedacted := func(text string) bool { return g.Mask.String(text) != text }
	for _, output := range recordedOutputs(u, outputs) {
		if !slices.ContainsFunc(output.Value.Texts(), isRedacted) {
			continue
		}
		allowed, _ := allowedSecrets(d, u, document.NewMap(output)) // a source that cannot be read allows nothing
		if len(allowed) == 0 {
			warnings = append(warnings, report.Explain("the output `%s` holds a value that this run redacts, and its Receipt commits it in clear text", output.Key).
				Advising("if it is a secret, remove the output from `observeOutputs`"))
		}
	}
	return warnings
}

// recordedOutputs returns those of some outputs that the Unit's Receipt records.
func recordedOutputs(u driver.Unit, outputs *document.Node) []document.Field {
	return slices.DeleteFunc(slices.Clone(outputs.Fields()), func(output document.Field) bool {
		return resource.CheckResultPointer(u.Kind, u.Spec, "/outputs/"+document.PointerToken(output.Key)) != nil
	})
}

func refusal(d driver.Driver, output string, s secret) error {
	remedy := "remove the secret from the output or the output from observeOutputs"
	if _, hasState := d.(driver.OutputReader); hasState {
		remedy += " (fromOutput reads it without a record)"
	}
	if _, canAllow := d.(driver.SecretLister); canAllow {
		remedy += ", or allow committing it with the comment # gitopsctr:observe-sensitive " + output
	}
	if s.undeclared {
		remedy += "; if the value is public, set it in the Unit's env"
	}
	return fmt.Errorf("the output %q contains %s, which is a secret, so it cannot be recorded; %s", output, s.source, remedy)
}

// secretsOf returns the secrets that can reach a Unit's tools: the declared variables of the job, the values that it has read, the
// job's passwords, and the values that its workflow or a tool hides.
func (g *Guard) secretsOf(u driver.Unit) (all []secret) {
	g.Declare(u.Kind, u.Spec)
	uses := resource.SecretsOf(u.Kind, u.Spec)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(g.values)) {
		own := slices.ContainsFunc(uses, func(use resource.SecretUse) bool { return use.Variable == name })
		all = append(all, secret{source: "the value of " + name, value: g.values[name], whole: own})
	}
	return slices.Concat(all, g.read[ownerOf(u)], g.passwords, workflowSecrets(g.Job, g.WorkflowSecrets),
		hidden("the value of an ::add-mask:: line", g.Mask.Requested()...))
}

// matcher returns the test for text that reveals a secret. A short value occurs in other text by chance, so it counts only as a
// whole, and only in a Unit that declares it.
func (s secret) matcher() func(string) bool {
	forms := driver.SecretForms(s.value)
	return func(text string) bool {
		if s.whole && text == s.value {
			return true
		}
		if s.undeclared {
			text = azureSubscription.ReplaceAllString(text, "")
		}
		return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(text, form) })
	}
}

// anyText reports whether a string, an integer or a key in n matches.
func anyText(n *document.Node, match func(string) bool) bool {
	return n.Contains(func(value *document.Node) bool { return match(value.Text) || slices.ContainsFunc(value.Keys(), match) })
}

// allowedSecrets returns the sensitive values among the outputs that the Unit's source allows to be recorded.
func allowedSecrets(d driver.Driver, u driver.Unit, outputs *document.Node) ([]string, error) {
	lister, ok := d.(driver.SecretLister)
	if !ok {
		return nil, nil
	}
	return lister.Secrets(os.DirFS(u.Checkout.Dir), u.Spec, document.NewMap(document.NewField("outputs", outputs)))
}
