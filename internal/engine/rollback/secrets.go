package rollback

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// olderSecrets lists, by Unit, the SOPS files that a rollback resets to an earlier version. The secrets in them may
// have been revoked.
type olderSecrets map[string][]string

func (op *Operation) findOlderSecrets(ctx context.Context, r *Restoration) olderSecrets {
	found := olderSecrets{}
	for _, name := range r.units {
		if files := op.changedSopsFiles(ctx, r.states.historic.Unit(name), r.states.current.Unit(name)); len(files) > 0 {
			found[name] = files
		}
	}
	return found
}

// changedSopsFiles returns the encrypted files of the restored Unit that differ in the present one's source. It returns none if a
// source cannot be read, which must not stop a rollback.
func (op *Operation) changedSopsFiles(ctx context.Context, restored, present *observed.Unit) []string {
	if present == nil || present.Source() == nil || restored.Source() == nil {
		return nil
	}
	if present.Source().Revision == restored.Source().Revision {
		return nil
	}
	then, err := op.Analyzer.Index(ctx, restored.Source().Revision)
	if err != nil {
		return nil
	}
	now, err := op.Analyzer.Index(ctx, present.Source().Revision)
	if err != nil {
		return nil
	}
	tree := then.FileSystem()
	analysis := op.Runner.Drivers.Analyze(restored.Kind, driver.Subject{Spec: restored.Spec, Tree: tree})
	return slices.DeleteFunc(namedFiles(restored, analysis, tree), func(file string) bool {
		data, err := tree.ReadFile(file)
		return err != nil || then.ID(file) == now.ID(file) || driver.SopsFormatOf(file, data) == ""
	})
}

// namedFiles returns the paths that a Unit's spec names or that its tool loads, sorted. It does not list the whole
// source directory, which may also contain the files of other environments.
func namedFiles(u *observed.Unit, analysis driver.Analysis, tree driver.Tree) []string {
	dir := path.Clean(u.Source().Path)
	files := map[string]bool{}
	for _, text := range u.Spec.Without("source").Texts() {
		files[path.Join(dir, text)] = true
	}
	for _, part := range analysis.ExternalInputs() {
		files[part.Path] = true
	}
	entries, _ := tree.ReadDir(dir) // the Unit's run reports a missing directory
	for _, entry := range entries {
		if analysis.Loads != nil && analysis.Loads(entry.Name()) {
			files[path.Join(dir, entry.Name())] = true
		}
	}
	return slices.Sorted(maps.Keys(files))
}

// facts lists the files for a pull request.
func (s olderSecrets) facts() (facts []report.Fact) {
	for _, name := range slices.Sorted(maps.Keys(s)) {
		facts = append(facts, report.Fact{Name: "Restores older SOPS secrets", Value: name + ": " + wording.List(s[name])})
	}
	return facts
}

// warning returns the warning about the older secrets of a Unit, or nil if it gets none.
func (s olderSecrets) warning(view *environment.View, unit string) *report.Explanation {
	if len(s[unit]) == 0 {
		return nil
	}
	e := report.Explain("the rollback restores older SOPS secrets from %s", report.AllNames(s[unit])).
		Advising("check that they are still valid")
	if !view.Promotions().Proven() {
		return e
	}
	settings := remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Units: []string{unit}, Settings: true,
		Flags: []string{"--lift-hold"}, Converges: true}
	return e.Advising("to deploy the present ones with the restored code, lift the hold and promote only the settings").
		Hinting("the command for both is: %s", settings.Command())
}
