package helm

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// This file has the warnings for an application that another tool has deployed before.

// warnAboutUnadopted warns about the objects that Argo CD or Flux will still have fields of. It runs before conflicts fail a step,
// because it names the remedy for those with these tools.
func (o *operation) warnAboutUnadopted(in *intent) {
	o.out.WarnAll(in.unadopted.Warnings(o.unit)...)
}

// warnAboutAdoption warns about hooks that were written for Argo CD.
func (o *operation) warnAboutAdoption(in *intent) {
	if in.writer == nil || in.step == restore { // the chart was not rendered, or nothing changes
		return
	}
	for _, obj := range in.rendering.objects {
		if warning := obj.IgnoredHookWarning(true); warning != "" {
			o.out.Warn("%s", warning)
		}
	}
}

// warnAboutMissingValues names the values that a release was given before the Unit took it, and that the Unit lacks. They
// often come from the --set flags of a job. In an adoption it also names those that the Unit sets differently. It prints only their
// keys, because any of them may be a secret.
func (o *operation) warnAboutMissingValues(in *intent) {
	current := o.history.current()
	if current == nil || !o.takesRelease(o.unit) {
		return
	}
	const shown = 50
	var findings []string
	missing, differing := compareKeys("", current.Config, in.values.tree)
	if len(missing) > 0 {
		findings = append(findings, "values that the Unit lacks: "+wording.Some(missing, shown))
	}
	if len(differing) > 0 && o.expectsApplication() {
		findings = append(findings, "other values for: "+wording.Some(differing, shown))
	}
	if len(findings) > 0 {
		o.out.Warn("the live release has %s; to keep them, add them to values or secretValues; "+
			"to see them, run helm get values %s --namespace %s%s --revision %d",
			strings.Join(findings, ", and "), o.spec.ReleaseName, o.spec.Namespace, o.spec.contextFlag("--kube-context"), current.Version)
	}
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
