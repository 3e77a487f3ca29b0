package diff

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

const (
	unknownText = "(known after apply)"
	// minEmbedded is the length from which a placeholder is also recognized inside a longer string.
	minEmbedded = 8
)

// Proposal converts changes to the form that a reviewer records and compares with a reviewed plan. declared are the objects of the
// Unit, including unchanged ones: after a failed rollout, the successor of a Secret with a hash suffix exists already.
func Proposal(changes []Change, declared ...manifest.Key) (driver.Proposal, error) {
	plan := Plan(changes)
	staying := append(writtenBy(changes), declared...)
	p := driver.Proposal{Changes: plan.Changes, Text: plan.Text, Keeping: keeping(changes, staying)}
	var listed []driver.JSONChange
	for _, c := range changes {
		resource, public, err := c.reviewForm()
		if err != nil {
			return p, err
		}
		resource.Type = c.Kind
		resource.HoldsData = c.holdsData(staying)
		resource.Contents = c.Contents
		p.Resources = append(p.Resources, resource)
		listed = append(listed, driver.JSONChange{Address: c.String(), Type: c.Kind, Action: resource.Action, After: public})
	}
	p.JSON = driver.PlanJSON(listed...)
	return p, nil
}

// otherWayToStay pairs the actions that leave an object as it is. A plan has the one or the other, depending on whether the object's new
// Unit has taken it over yet, so a review of either allows both.
var otherWayToStay = map[Action]Action{Move: Forget, Forget: Move}

// reviewForm returns the change as reviews compare it, and its resulting object for the plan's JSON.
func (c Change) reviewForm() (r changeset.Resource, public *document.Node, err error) {
	r = changeset.Resource{Address: c.String(), Action: changeset.Action(c.Action), Incidental: c.Incidental && c.Action == Import}
	if other, stays := otherWayToStay[c.Action]; stays {
		r.Predicted = &changeset.Resource{Address: r.Address, Action: changeset.Action(other)}
	}
	if c.Action == Move { // it sets no value, and the new Unit may change the live object before this Unit runs
		_, public, err = c.normalize(c.After, c.unknown)
		return r, public, err
	}
	if c.Retry {
		r.LeftoverOf = r.Address
	}
	if c.Predicted != nil && c.Predicted.Action != None {
		predicted, _, err := c.Predicted.reviewForm()
		if err != nil {
			return r, nil, err
		}
		r.Predicted = &predicted
	}
	if r.Before, _, err = c.normalize(c.Before, nil); err != nil {
		return r, nil, err
	}
	r.After, public, err = c.normalize(c.After, c.unknown)
	return r, public, err
}

// normalize returns an object in two forms: a value that reviews compare, in which Secret data is marked sensitive, and a document
// for the plan's JSON, from which Secret data is removed.
func (c Change) normalize(o *unstructured.Unstructured, unknown []string) (changeset.Value, *document.Node, error) {
	if o == nil {
		return changeset.Value{}, nil, nil
	}
	public, err := toDocument(o)
	if err != nil { // not wrapped: it may quote a value
		return changeset.Value{}, nil, fmt.Errorf("%s is too large or too deeply nested to review", c)
	}
	value := changeset.ValueOf(public, unknown...)
	for _, part := range []string{"data", "stringData"} {
		if strings.EqualFold(c.Kind, "Secret") && !public.Get(part).IsNull() {
			secrets := map[string]changeset.Value{}
			for _, f := range public.Get(part).Fields() {
				secrets[f.Key] = changeset.ValueOf(f.Value).Sensitive()
			}
			value = value.With(part, changeset.Object(secrets))
			public = public.Without(part)
		}
	}
	return value, public, nil
}

func toDocument(o *unstructured.Unstructured) (*document.Node, error) {
	data, err := json.Marshal(authored(o))
	if err != nil {
		return nil, err
	}
	return document.DecodeLenient("object.json", data)
}

// MarkUnknown replaces the strings that contain a placeholder with "(known after apply)". A placeholder is the text that a plan
// renders in place of a value that another Unit has yet to produce. Marking turns an unchanged object into an update.
//
// If a ConfigMap or Secret is affected, MarkUnknown also marks the checksum annotations of all objects. Charts put a hash of their
// configuration there, to restart Pods when it changes.
func MarkUnknown(changes []*Change, placeholders []string) {
	if len(placeholders) == 0 {
		return
	}
	hasPlaceholder := func(text string) bool {
		return slices.ContainsFunc(placeholders, func(p string) bool { return text == p || (len(p) >= minEmbedded && strings.Contains(text, p)) })
	}
	configurationUnknown := false
	for _, c := range changes {
		c.mark(func(_, text string) bool {
			if hasPlaceholder(text) {
				return true
			}
			decoded, err := base64.StdEncoding.DecodeString(text)
			if err != nil {
				return false
			}
			return c.IsSecret() && hasPlaceholder(string(decoded))
		})
		if len(c.unknown) > 0 && c.Is("", "ConfigMap", "Secret") {
			configurationUnknown = true
		}
	}
	if configurationUnknown {
		for _, c := range changes {
			c.mark(func(pointer, _ string) bool { return IsChecksum(pointer) })
		}
	}
}

// IsChecksum reports whether a field is an annotation with the hash of a ConfigMap or Secret.
func IsChecksum(pointer string) bool {
	return strings.Contains(pointer, "/metadata/annotations/checksum")
}

// mark replaces the matching strings of After, except those that identify the object.
func (c *Change) mark(matches func(pointer, text string) bool) {
	identity := []string{"/apiVersion", "/kind", "/metadata/name", "/metadata/namespace"}
	after := rewrite(c.After, func(pointer string, value any) (any, bool) {
		if text, ok := value.(string); !ok || slices.Contains(identity, pointer) || !matches(pointer, text) {
			return value, false
		}
		c.unknown = append(c.unknown, pointer)
		return unknownText, true
	})
	if after == nil || len(c.unknown) == 0 {
		return
	}
	c.After = after
	if c.Action == None {
		c.Action = Update
	}
}
