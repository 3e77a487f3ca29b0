package manifest

import "testing"

func TestExclusions(t *testing.T) {
	const argo, helm, flux = "argocd.argoproj.io/hook: ", "helm.sh/hook: ", "kustomize.toolkit.fluxcd.io/"
	const never, once, applied = "never", "once", "applied"
	treatment := func(e Exclusion) string {
		switch {
		case e.Never:
			return never
		case e.Excludes():
			return once
		}
		return applied
	}
	for _, c := range []struct{ annotations, labels, plain, inChart, onLive string }{
		{argo + "'SyncFail, PreDelete'", "", never, never, applied},
		{argo + "Skip", "", never, never, applied},
		{argo + "'PreSync,SyncFail'", "", applied, applied, applied},
		{helm + "pre-delete", "", never, applied, applied},
		{helm + "'test,post-rollback'", "", never, applied, applied},
		{helm + "'pre-upgrade,pre-delete'", "", applied, applied, applied},
		{helm + "crd-install", "", applied, applied, applied},
		{helm + "pre-delete, " + argo + "PreSync", "", applied, applied, applied},
		{helm + "pre-install, " + argo + "Skip", "", never, applied, applied},
		{"", helm + "test", applied, applied, applied},
		{flux + "ssa: Ignore", "", never, never, never},
		{"", flux + "ssa: ignore", never, never, never},
		{flux + "ssa: IfNotPresent", "", once, once, applied},
		{flux + "ssa: Merge", "", applied, applied, applied},
		{flux + "reconcile: disabled", "", once, once, once},
		{flux + "reconcile: enabled", "", applied, applied, applied},
		{flux + "prune: disabled", "", applied, applied, applied},
	} {
		text := "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, annotations: {" + c.annotations + "}, labels: {" + c.labels + "}}}"
		objects, err := Read(map[string][]byte{"a.yaml": []byte("---\n" + text)})
		if err != nil {
			t.Fatal(err)
		}
		o := objects[0]
		want := [3]string{c.plain, c.inChart, c.onLive}
		if got := [3]string{treatment(o.Exclusion(false)), treatment(o.Exclusion(true)), treatment(LiveExclusion(o.Content))}; got != want {
			t.Errorf("%s %s: want %q, got %q", c.annotations, c.labels, want, got)
		}
	}
}
