package helm

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// changes returns the change of the release and those of its objects, without secrets.
func (p *preview) changes() (changes []diff.Change) {
	if release := p.releaseChange(); release.Action != diff.None {
		changes = append(changes, release)
	}
	secrets := p.release.parser.secrets.replacer()
	for _, e := range p.effects {
		if change := e.conceal(e.markUnknown(e.Change), secrets); change.Action != diff.None {
			change.Shown = new(e.printed(e.Change, secrets))
			changes = append(changes, e.showAgainstStoredHook(change, secrets))
		}
	}
	return changes
}

// showAgainstStoredHook makes a plan print the creation of a hook as its difference from the deployed revision's. Reviews still compare
// the whole hook.
func (e effect) showAgainstStoredHook(change diff.Change, secrets *strings.Replacer) diff.Change {
	if e.storedHook == nil || change.Action != diff.Create {
		return change
	}
	both := effect{declaration: declaration{next: e.next, sensitive: slices.Concat(e.sensitive, e.storedHook.sensitive)}}
	shown := both.printed(diff.Between(e.ID, e.storedHook.Body(), e.next.Body()), secrets)
	note := "changed"
	if shown.Action == diff.None {
		note = "unchanged"
	}
	change.Shown = &shown
	return withNote(change, note)
}

// printed returns a change of the effect's object as a plan prints it: without secrets, and with the known parts of multi-line texts.
func (e effect) printed(change diff.Change, secrets *strings.Replacer) diff.Change {
	change = e.conceal(e.markUnknown(change), secrets)
	if e.next == nil || e.next.later == nil {
		return change
	}
	renderings := e.conceal(diff.Change{ID: change.ID, Before: e.next.Body(), After: e.next.later.Body()}, secrets)
	change.ShowCommonText(renderings.Before, renderings.After)
	change.ShowExpected(func(pointer string) string { return secrets.Replace(e.next.expectedImage(pointer)) })
	return change
}

// markUnknown returns a change of the effect's object in which the values that differ in each rendering are unknown.
func (e effect) markUnknown(change diff.Change) diff.Change {
	if e.next == nil {
		return change
	}
	return change.Edited(func(c *diff.Change) {
		c.SetUnknown(e.next.unknown)
		if e.next.hasGeneratedName() {
			c.Name = e.next.generatedName()
		}
	})
}

// conceal returns a change of the effect's object without secrets.
func (e effect) conceal(change diff.Change, secrets *strings.Replacer) diff.Change {
	if change.IsCRD() { // CRDs are large, and have no secrets
		return change
	}
	return change.Edited(func(c *diff.Change) {
		c.Hide(func(pointer string) bool {
			secretData := c.IsSecret() && strings.HasPrefix(pointer, "/data") // package diff hides it anyway
			return diff.IsChecksum(pointer) || (slices.Contains(e.sensitive, pointer) && !secretData)
		})
		c.Redact(secrets)
	})
}

// releaseID returns the ID under which plans list the release itself. No such object exists in the cluster.
func (s spec) releaseID() manifest.ID {
	return manifest.ID{APIVersion: "helm.sh/v1", Kind: "Release", Namespace: s.Namespace, Name: s.ReleaseName}
}

// releaseChange returns the plan entry of the release itself, which shows the step and the chart.
func (p *preview) releaseChange() diff.Change {
	s := p.release
	c := diff.Change{ID: s.spec.releaseID(), Action: diff.Update, Notes: []string{p.step.command()}}
	// Only a published chart is named. If two pull requests change a chart at source.path and are deployed together, its digest is
	// in neither reviewed plan. So such a chart is reviewed only by its effects on objects.
	published := func(id chartID) *unstructured.Unstructured {
		if id == "" || s.spec.Chart == nil {
			return &unstructured.Unstructured{Object: tree{}}
		}
		return &unstructured.Unstructured{Object: tree{"chart": string(id)}}
	}
	switch p.step {
	case install:
		return p.installation(s.spec)
	case restore:
		c.Action = diff.None
	case uninstall:
		c.Action = diff.Destroy
		if p.rendering == nil {
			c.Notes = append(c.Notes, "its objects could not be listed")
		}
	case upgrade, rollback:
		c.Before, c.After = published(chartOf(s.history.current())), published(p.chartID)
		if s.cluster != nil && s.history.owner() != s.self {
			c.Notes = append(c.Notes, "takes over the existing release")
		}
	}
	return c
}

// installation returns the plan entry of a new release, which shows its chart, its patches and its values without secrets.
func (in intent) installation(s spec) diff.Change {
	c := diff.Change{ID: s.releaseID(), Action: diff.Create, Notes: []string{"helm install"},
		After: &unstructured.Unstructured{Object: tree{"chart": string(in.chartID), "values": in.values.copy()}}}
	maps.Copy(c.After.Object, in.patches.copy())
	unknown := slices.Clone(in.patches.unknown)
	for _, pointer := range in.values.unknown {
		unknown = append(unknown, "/values"+pointer)
	}
	c.SetUnknown(unknown)
	c.Hide(func(pointer string) bool {
		return slices.Contains(in.values.secret, strings.TrimPrefix(pointer, "/values"))
	})
	c.ShowExpected(func(pointer string) string {
		return cmp.Or(in.patches.expected[pointer], in.values.expected[strings.TrimPrefix(pointer, "/values")])
	})
	return c
}
