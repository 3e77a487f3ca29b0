package inspect

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// invalid is the cell for a state that cannot be computed. List.Errors has the reason.
const invalid = "INVALID"

// unit adds a desired Unit to the result of gitopsctr get. If the Unit has a lease, its row shows that in place of its condition.
func (c *collector) unit(u *observed.Unit) {
	c.list.addError(c.scan.CheckAddress(u))
	item := Item{Family: observed.UnitFamily, Plane: "desired", Path: u.Path, Name: u.Name, Type: u.GVK().String()}
	c.add(c.scan.Desired, item, u.Metadata.Labels, func() []string {
		state, err := c.scan.UnitState(u.Name)
		condition := string(state.Condition)
		reason := state.Reason.String()
		if err != nil {
			c.list.addError(err)
			condition = invalid
			reason = wording.FirstLine(err.Error())
		} else if lease, leased := c.leases[u.Name]; leased {
			condition = lease.word()
			reason = lease.Reason.String()
		}
		return []string{u.Name, u.Kind, c.partition(u.Metadata), shortRevision(u.Blob), string(state.Observation), condition, reason}
	})
}

func (c *collector) receipt(name string) {
	r, err := c.scan.Receipt(name)
	if err != nil {
		c.list.addError(err)
		return
	}
	observation, err := c.scan.Observation(name)
	c.list.addError(err)
	item := Item{Family: observed.ReceiptFamily, Plane: "observed", Path: r.Path, Name: name, Type: resource.CoreAPI + "/Receipt"}
	c.add(c.scan.Observed, item, nil, func() []string {
		return []string{name, r.Subject.Kind, c.partitionOf(name), string(observation), fmt.Sprint(len(r.Artifacts))}
	})
}

// partitionOf returns the PARTITION cell of a Receipt or an artifact, which is the partition of the named Unit.
func (c *collector) partitionOf(name string) string {
	u := c.scan.Unit(name)
	if u == nil {
		return "-"
	}
	return c.partition(u.Metadata)
}

// artifacts adds the selected artifacts of the observed branch. Their names have the form PRODUCER/NAME.
func (c *collector) artifacts() {
	files, errs := c.scan.Artifacts()
	for _, failure := range errs {
		ofNamedProducer := c.Name != "" && strings.HasPrefix(c.Name, failure.Name+"/")
		if c.wants(failure) || ofNamedProducer {
			c.list.addError(failure.Err)
		}
	}
	for i := range files {
		f := &files[i]
		otherProducer := c.Producer != "" && f.Producer != c.Producer
		if !c.named(f.Name) || otherProducer {
			continue
		}
		item := artifactItem(f)
		item.Authentication = f.Authentication
		c.add(c.scan.Observed, item, nil, func() []string {
			partition := "-"
			if f.Authentication == observed.Current {
				partition = c.partitionOf(f.Producer)
			}
			return []string{f.Name, f.Kind, partition, string(f.Authentication)}
		})
	}
}

func artifactItem(f *observed.ArtifactFile) Item {
	return Item{Family: observed.ArtifactFamily, Plane: "observed", Path: f.Path, Name: f.Name, Type: f.GVK().String()}
}

// receiptArtifacts answers a query for the artifacts that one Receipt describes.
func (c *collector) receiptArtifacts() (List, error) {
	if len(c.list.Items) == 0 {
		return c.list, nil
	}
	files, err := c.scan.Described(c.Name)
	if err != nil {
		return List{}, err
	}
	c.list.Items = nil
	var known []string
	for i := range files {
		f := &files[i]
		known = append(known, resource.LocalName(f.Name))
		if c.Artifact == "" || resource.LocalName(f.Name) == c.Artifact {
			c.add(c.scan.Observed, artifactItem(f), nil, nil)
		}
	}
	if c.Artifact != "" && len(c.list.Items) == 0 {
		return List{}, &NotFoundError{observed.ArtifactFamily, c.Artifact, "the Receipt of " + c.Name, known}
	}
	c.list.Sort()
	return c.list, nil
}

func (c *collector) promotion(p *observed.PromotionFile) {
	item := Item{Family: observed.PromotionFamily, Plane: "desired", Path: p.Path, Name: p.Environment,
		Type: resource.CoreAPI + "/Promotion"}
	c.add(c.scan.Desired, item, nil, func() []string {
		return []string{p.Environment, p.Environment, "-", shortRevision(p.DesiredRevision),
			shortRevision(p.ObservedRevision), shortRevision(p.SpecificationRevision)}
	})
}
