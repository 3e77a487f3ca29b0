package helm

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// This file has the warnings for an application that another tool has deployed before.

// warnAboutUnadopted warns about the objects that Argo CD or Flux will still have fields of. It runs before conflicts fail a step,
// because it names the remedy for those with these tools.
func (o *operation) warnAboutUnadopted(in *intent) {
	for _, warning := range in.unadopted.Warnings(o.unit) {
		o.out.warn("%s", warning)
	}
}

// warnAboutAdoption warns about hooks that were written for Argo CD, and about variables that a client-side apply may lose.
func (o *operation) warnAboutAdoption(in *intent) {
	if in.writer == nil || in.step == restore { // the chart was not rendered, or nothing changes
		return
	}
	for _, obj := range in.rendering.objects {
		if warning := obj.IgnoredHookWarning(true); warning != "" {
			o.out.warn("%s", warning)
		}
		if o.cluster != nil && !in.writer.serverSide {
			o.warnAboutRepeatedVariables(obj, in.writer.deployed[obj.Key()])
		}
	}
}

// warnAboutRepeatedVariables warns if a container repeats the name of a variable, in the next manifest or in the deployed one.
// Charts do so to override a default. A client-side apply identifies variables by their names, so it removes all entries of a name
// when one of them leaves. A server-side apply refuses such a manifest.
func (o *operation) warnAboutRepeatedVariables(next, deployed object) {
	names := repeatedVariables(next.Content.Object)
	if deployed.Content != nil {
		names = append(names, repeatedVariables(deployed.Content.Object)...)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		o.out.warn("%s repeats the variable %s, and this release's client-side apply removes all of its entries when one is removed; "+
			"set it only once, and after that deployment restore it with gitopsctr reconcile --environment %s --unit %s --reapply",
			next.ID, name, o.unit.Environment, o.unit.QualifiedName)
	}
}

// repeatedVariables returns the names that occur more than once in the env list of a container, at any depth of node.
func repeatedVariables(node any) (names []string) {
	switch node := node.(type) {
	case []any:
		for _, item := range node {
			names = append(names, repeatedVariables(item)...)
		}
	case tree:
		variables, _ := node["env"].([]any)
		seen := map[string]bool{}
		for _, variable := range variables {
			fields, _ := variable.(tree)
			name, named := fields["name"].(string)
			if named && seen[name] {
				names = append(names, name)
			}
			seen[name] = true
		}
		for _, child := range node {
			names = append(names, repeatedVariables(child)...)
		}
	}
	return names
}

// warnAboutOtherNamespaces warns before an installation if a release of the same name exists in another namespace. The Unit was
// probably meant to take that release over. The releases of other Units do not count, because environments often share a cluster.
func (o *operation) warnAboutOtherNamespaces(ctx context.Context) {
	selector := fmt.Sprintf("owner=helm,name=%s,status notin (superseded,uninstalled)", o.spec.ReleaseName)
	records, err := o.cluster.SecretMetadata(ctx, selector)
	if err != nil { // many jobs may not list the Secrets of all namespaces
		return
	}
	unowned := map[string]bool{}
	for _, record := range records {
		unowned[record.Namespace] = true
	}
	for _, record := range records {
		if record.Labels[unitLabel] != "" || record.Namespace == o.spec.Namespace {
			delete(unowned, record.Namespace)
		}
	}
	if len(unowned) > 0 {
		o.out.warn("this installs a new release in %s, although a release named %s exists in %s; to take that one over, set namespace to its namespace",
			o.spec.Namespace, o.spec.ReleaseName, wording.Some(slices.Sorted(maps.Keys(unowned)), 5))
	}
}
