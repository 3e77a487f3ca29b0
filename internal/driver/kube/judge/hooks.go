package judge

import (
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// HookMayDelete reports whether a hook of a phase may delete an object, so that the release can change its immutable fields. deployed are
// the hooks of the deployed release.
//
// The usual migration does not: it repeats an earlier hook with another image, and has no credentials for the cluster. If it excused the
// change, it would run and the release would then fail, which leaves the old code on the new schema. A plan with guessed values
// cannot tell, because the real ones may change the hook.
func (j Judge) HookMayDelete(phase manifest.Phase, hooks, deployed manifest.Objects) bool {
	inPhase := func(all manifest.Objects) manifest.Objects {
		return slices.DeleteFunc(slices.Clone(all), func(hook manifest.Object) bool { return !hook.Names(phase) })
	}
	sameName := func(x, y manifest.Object) bool { return x.Kind == y.Kind && x.Name == y.Name }
	sameTemplate := func(x, y manifest.Object) bool { return x.Kind == y.Kind && x.Template == y.Template } // a name may have the revision
	hooks = inPhase(hooks)
	earlier, _ := diff.Pair(hooks, inPhase(deployed), sameName, sameTemplate)
	for i, hook := range hooks {
		isNewOrEdited := earlier[i] == nil || !reflect.DeepEqual(behaviorOf(hook), behaviorOf(*earlier[i]))
		if j.RolledBack || j.Guessed || isNewOrEdited || hasCredentials(hook) {
			return true
		}
	}
	return false
}

// behaviorOf returns the content of a hook without its images and metadata, which change in ordinary releases.
func behaviorOf(hook manifest.Object) map[string]any {
	content := hook.Content.DeepCopy().Object
	manifest.Rewrite(content, func(pointer string, value any) (any, bool) {
		if fields, ok := value.(map[string]any); ok && strings.HasPrefix(pointer, "/spec") {
			delete(fields, "image")
			delete(fields, "metadata")
		}
		return nil, false
	})
	delete(content, "metadata")
	return content
}

// clusterClient matches the image, command or variable of a pod that calls the cluster.
var clusterClient = regexp.MustCompile(`(?i)kubectl|kube_?config`)

// hasCredentials reports whether the pods of a hook name a ServiceAccount, or mount a volume that may hold a kubeconfig or a token. Pods
// that mention kubectl or a kubeconfig count too, because they may use the default account or a variable.
func hasCredentials(hook manifest.Object) (found bool) {
	manifest.EachString(hook.Content.Object, func(pointer, text string) {
		field := path.Base(pointer)
		namesAccount := field == "serviceAccountName" || field == "serviceAccount"
		isMounted := strings.Contains(pointer, "/volumes/") && (field == "secretName" || strings.Contains(pointer, "/projected/"))
		namesClient := !strings.Contains(pointer, "/metadata/") && clusterClient.MatchString(text)
		suggestsAccess := namesAccount || isMounted || namesClient
		found = found || (text != "" && suggestsAccess)
	})
	return found
}
