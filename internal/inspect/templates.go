package inspect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/publicurl"
	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// template adds a desired StackTemplate to the result of gitopsctr get.
func (c *collector) template(t *observed.Root) {
	item := Item{Family: observed.StackTemplateFamily, Plane: "desired", Path: t.Path, Name: t.Name,
		Type: resource.CoreAPI + "/StackTemplate"}
	c.add(c.scan.Desired, item, t.Metadata.Labels, func() []string {
		digest := t.ContentDigest()
		parameters := fmt.Sprint(len(t.Spec.Get("parameters").Items()))
		units := fmt.Sprint(len(t.Spec.Get("unitTemplates").Fields()))
		partition := c.partition(t.Metadata)
		references := c.references(t)
		state := observed.Lifecycle(t.Metadata)
		if c.Output != Wide {
			return []string{t.Name, shortDigest(digest), sourceContext(t, shortRevision), parameters, units, partition, references, state}
		}
		return []string{
			t.Name, t.Metadata.UID, texttable.OrDash(digest), acquisition(t.Acquisition()), sourceContext(t, texttable.OrDash),
			parameters, units, partition, references, state,
		}
	})
}

// references returns the REFERENCES cell of a template: the Stacks that have a valid reference to it.
func (c *collector) references(t *observed.Root) string {
	var names []string
	for name, stack := range c.scan.Stacks {
		if selected, err := c.scan.TemplateOf(stack); err == nil && selected == t {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return texttable.OrDash(strings.Join(names, ","))
}

// sourceContext returns the SOURCE cell of a template, "repository@revision". The function revision formats the commit.
func sourceContext(t *observed.Root, revision func(string) string) string {
	context := t.SourceContext()
	if context.IsNull() {
		return "-"
	}
	return publicurl.WithoutLogin(context.Get("repository").Str()) + "@" + revision(context.Get("revision").Str())
}

// acquisition returns the ACQUISITION cell of a template. It says whether the template came from a Git repository, from a promotion or
// from an applied document, and compares the requested source with the one that it resolved to.
func acquisition(a *document.Node) string {
	requested := a.Get("requestedSource")
	resolved := a.Get("resolvedSource")
	digest := texttable.OrDash(a.Get("documentDigest").Str())
	switch cmp.Or(firstKey(requested), firstKey(resolved)) {
	case "fromGit":
		asked := requested.Get("fromGit")
		got := resolved.Get("fromGit")
		either := func(key string) string { return texttable.OrDash(cmp.Or(got.Get(key).Str(), asked.Get(key).Str())) }
		return fmt.Sprintf("git(repository=%s;requested=%s;resolved=%s;path=%s;document=%s)",
			publicurl.WithoutLogin(either("repository")), texttable.OrDash(asked.Get("revision").Str()),
			texttable.OrDash(got.Get("revision").Str()), either("path"), digest)
	case "fromPromotion":
		got := resolved.Get("fromPromotion")
		part := func(key string) string { return texttable.OrDash(got.Get(key).Str()) }
		return fmt.Sprintf("promotion(requested=%s;resolved=%s/%s@%s;template=%s@%s;document=%s)",
			texttable.OrDash(requested.Path("fromPromotion", "stack").Str()), part("environment"), part("desiredRef"), part("desiredRevision"),
			part("template"), part("templateUid"), digest)
	}
	return fmt.Sprintf("input(document=%s)", digest)
}

func firstKey(n *document.Node) string {
	if n.IsNull() || len(n.Fields()) == 0 {
		return ""
	}
	return n.Fields()[0].Key
}
