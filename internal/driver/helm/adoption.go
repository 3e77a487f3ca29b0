package helm

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// This file has the warnings for an application that another tool has deployed before.

// ignoredHooks warns about hooks that were written for Argo CD.
func (a advisor) ignoredHooks() (warnings []string) {
	if a.preview.writer == nil || a.preview.step == restore { // the chart was not rendered, or nothing changes
		return nil
	}
	for _, obj := range a.preview.rendering.objects {
		if warning := obj.IgnoredHookWarning(true); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// missingValues names the values that a release was given before the Unit took it, and that the Unit lacks. They
// often come from the --set flags of a job. In an adoption it also names those that the Unit sets differently. It prints only their
// keys, because any of them may be a secret.
func (s *liveRelease) missingValues(u driver.Unit, v values) (warnings []string) {
	current := s.history.current()
	if current == nil || !s.takesRelease(u) {
		return nil
	}
	const shown = 50
	var findings []string
	missing, differing := compareKeys("", current.Config, v.tree)
	if len(missing) > 0 {
		findings = append(findings, "values that the Unit lacks: "+wording.Some(missing, shown))
	}
	if len(differing) > 0 && s.expectsApplication(u) {
		findings = append(findings, "other values for: "+wording.Some(differing, shown))
	}
	if len(findings) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the live release has %s; to keep them, add them to values or secretValues; "+
		"to see them, run helm get values %s --namespace %s%s --revision %d",
		strings.Join(findings, ", and "), s.spec.ReleaseName, s.spec.Namespace, s.spec.contextFlag("--kube-context"), current.Version)}
}

// compareKeys returns the keys of given that present lacks, and those for which it has another value, in the notation of --set.
func compareKeys(prefix string, given, present tree) (missing, differing []string) {
	for _, key := range slices.Sorted(maps.Keys(given)) {
		value, found := present[key]
		inner, isMap := value.(tree)
		nested, givenMap := given[key].(tree)
		name := prefix + strings.ReplaceAll(key, ".", `\.`)
		switch {
		case givenMap && (isMap || !found):
			missingBelow, differingBelow := compareKeys(name+".", nested, inner)
			missing = append(missing, missingBelow...)
			differing = append(differing, differingBelow...)
		case !found:
			missing = append(missing, name)
		case !reflect.DeepEqual(given[key], value):
			differing = append(differing, name)
		}
	}
	return missing, differing
}

// contextFlag returns the flag, with a leading space, by which a printed command reaches the Unit's kubeconfig context, or "".
func (s spec) contextFlag(name string) string {
	if s.Cluster.KubeContext == "" {
		return ""
	}
	return " " + name + " " + wording.ShellWord(s.Cluster.KubeContext)
}
