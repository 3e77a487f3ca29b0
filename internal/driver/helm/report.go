package helm

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// changes returns the change of the release and those of its objects, without secrets.
func (in *intent) changes(s *site, r *redactor) (changes []diff.Change) {
	if release := in.releaseChange(s); release.Action != diff.None {
		changes = append(changes, release)
	}
	secrets := r.replacer()
	for _, e := range in.effects {
		c := e.Change
		if e.next != nil {
			if c.SetUnknown(e.next.unknown); e.next.hasGeneratedName() {
				c.Name = e.next.generatedName()
			}
		}
		if c.Action == diff.None {
			continue
		}
		if !c.IsCRD() { // they are large, and have no secrets
			c.Hide(func(pointer string) bool {
				return slices.Contains(e.sensitive, pointer) && (!c.IsSecret() || !strings.HasPrefix(pointer, "/data")) ||
					strings.Contains(pointer, "/metadata/annotations/checksum") // often the hash of a Secret
			})
			c.Redact(secrets)
		}
		changes = append(changes, c)
	}
	return changes
}

func (s spec) releaseID() manifest.ID {
	return manifest.ID{APIVersion: "helm.sh/v1", Kind: "Release", Namespace: s.Namespace, Name: s.ReleaseName}
}

// releaseChange describes the step itself.
func (in *intent) releaseChange(s *site) diff.Change {
	c := diff.Change{ID: s.spec.releaseID(), Action: diff.Update, Notes: []string{in.step.command()}}
	// The files of a path chart are reviewed by their effects, so that two pull requests can be deployed together.
	published := func(id chartID) *unstructured.Unstructured {
		if id == "" || s.spec.Chart == nil {
			return &unstructured.Unstructured{Object: tree{}}
		}
		return &unstructured.Unstructured{Object: tree{"chart": string(id)}}
	}
	switch in.step {
	case install:
		return in.installation(s.spec)
	case restore:
		c.Action = diff.None
	case uninstall:
		c.Action = diff.Destroy
	case upgrade, rollback:
		c.Before, c.After = published(chartOf(s.history.current())), published(in.chartID)
		if s.cluster != nil && s.history.owner() != s.self {
			c.Notes = append(c.Notes, "takes over the existing release")
		}
	}
	return c
}

// installation describes a new release by its inputs.
func (in *intent) installation(s spec) diff.Change {
	c := diff.Change{ID: s.releaseID(), Action: diff.Create, Notes: []string{"helm install"},
		After: &unstructured.Unstructured{Object: tree{"chart": string(in.chartID), "values": in.values.copy()}}}
	var unknown []string
	for _, pointer := range in.values.unknown {
		unknown = append(unknown, "/values"+pointer)
	}
	c.SetUnknown(unknown)
	c.Hide(func(pointer string) bool {
		return slices.Contains(in.values.secret, strings.TrimPrefix(pointer, "/values"))
	})
	return c
}

// review passes the changes of an intent to the Unit's reviewer.
//
// An installation is reviewed by its chart and values instead of its new objects. These depend on the cluster's version and
// types, which a plan cannot know if the same pull request creates the cluster or installs a definition. also are further
// outcomes that a plan allows.
func (in *intent) review(ctx context.Context, s *site, reviewer driver.Reviewer, changes []diff.Change, also ...diff.Change) error {
	if reviewer == nil {
		return nil
	}
	proposal, err := diff.Proposal(changes)
	if err != nil {
		return err
	}
	if in.step == install {
		existing := map[string]bool{s.spec.releaseID().String(): true}
		for _, e := range in.effects {
			existing[e.String()] = e.foreign
		}
		proposal.Resources = slices.DeleteFunc(proposal.Resources, func(r changeset.Resource) bool {
			return !existing[r.Address] && !r.Action.Destructive()
		})
	}
	if in.step == uninstall { // the release stands for its objects, which a plan without a cluster cannot list
		proposal.Resources = proposal.Resources[:1]
	}
	alternatives, err := diff.Proposal(also)
	if err != nil {
		return err
	}
	proposal.Resources = append(proposal.Resources, alternatives.Resources...)
	return reviewer.Review(ctx, proposal)
}
