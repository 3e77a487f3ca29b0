package plans

import (
	"archive/zip"
	"io"
	"io/fs"
	"slices"
	"strconv"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// States are the two state snapshots inside a saved plan file, which is a zip archive: the stored state, and the state after the
// refresh. If a plan has no changes, the driver reads the outputs from them, and sees whether an apply would store anything. That saves
// running show and apply, each of which would start the providers again.
type States struct{ stored, refreshed *document.Node }

// maxSnapshot limits the snapshots that are decoded in memory, in bytes.
const maxSnapshot = 16 << 20

// ReadStates reads the snapshots from a plan file. It returns nil if the plan is encrypted, remote, very large or of an unknown
// layout, which is not a public interface of the tools. Callers then fall back to show and apply.
func ReadStates(file string) *States {
	archive, err := zip.OpenReader(file)
	if err != nil {
		return nil
	}
	defer func() { _ = archive.Close() }()
	states := &States{stored: readSnapshot(archive, "tfstate-prev"), refreshed: readSnapshot(archive, "tfstate")}
	if states.stored == nil || states.refreshed == nil {
		return nil
	}
	return states
}

// readSnapshot returns a state file of format version 4, or nil.
func readSnapshot(archive fs.FS, name string) *document.Node {
	f, err := archive.Open(name)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	data, err := io.ReadAll(io.LimitReader(f, maxSnapshot))
	if err != nil {
		return nil
	}
	root, err := document.DecodeLenient("state.json", data)
	if err != nil || !root.Has("outputs") {
		return nil
	}
	if !root.Has("version") || !document.Equal(root.Get("version"), document.NewInt(4)) {
		return nil
	}
	return root
}

// Unchanged reports whether a state exists and the refresh found nothing worth storing in it. Dependencies and lifecycle
// flags count, because a later destroy relies on them. Results of data sources do not: every plan reads them again.
func (s *States) Unchanged() bool {
	before, after := s.stored, s.refreshed
	exists := after.Get("lineage").Str() != ""
	if !exists || !equivalent(before.Get("outputs"), after.Get("outputs")) {
		return false
	}
	return slices.EqualFunc(before.Get("resources").Items(), after.Get("resources").Items(), func(a, b *document.Node) bool {
		if a.Get("mode").Str() == "data" {
			a, b = a.Without("instances"), b.Without("instances")
		}
		return equivalent(a, b)
	})
}

// equivalent compares values, treating null and empty collections as equal. Many providers store null when they create a
// resource and return an empty collection when they read it.
func equivalent(a, b *document.Node) bool {
	switch {
	case isEmpty(a) || isEmpty(b):
		return isEmpty(a) && isEmpty(b)
	case a.Kind == document.List && b.Kind == document.List:
		return slices.EqualFunc(a.Items(), b.Items(), equivalent)
	case a.Kind == document.Map && b.Kind == document.Map:
		return slices.EqualFunc(a.Fields(), b.Fields(), func(x, y document.Field) bool {
			if x.Key == "sensitive_attributes" { // a set, written in random order
				return x.Key == y.Key && slices.Equal(sortedItems(x.Value), sortedItems(y.Value))
			}
			return x.Key == y.Key && equivalent(x.Value, y.Value)
		})
	}
	return document.Equal(a, b)
}

func isEmpty(n *document.Node) bool {
	switch {
	case n.IsNull():
		return true
	case n.Kind == document.List:
		return len(n.Items()) == 0
	case n.Kind == document.Map:
		return len(n.Fields()) == 0
	}
	return false
}

func sortedItems(list *document.Node) []string {
	var items []string
	for _, item := range list.Items() {
		items = append(items, string(document.CanonicalJSON(item)))
	}
	slices.Sort(items)
	return items
}

// HasOutputs reports whether the refreshed state has values for all these outputs.
func (s *States) HasOutputs(names []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return s.refreshed.Path("outputs", name, "value").IsNull() })
}

// EmptyPlan returns the plan that leaves the refreshed state as it is.
func (s *States) EmptyPlan() *Plan {
	p := New()
	p.Origin = FromState
	p.Version = s.refreshed.Get("terraform_version").Str()
	for _, output := range s.refreshed.Get("outputs").Fields() {
		sensitive := output.Value.Has("sensitive") // omitted when false
		p.Declared[output.Key] = sensitive
		p.Values[output.Key] = output.Value.Get("value")
		p.outputs[output.Key] = &tfjson.Change{Actions: tfjson.Actions{tfjson.ActionNoop}}
		if sensitive {
			p.secrets.AddNode(p.Values[output.Key])
		}
	}
	for _, r := range s.refreshed.Get("resources").Items() {
		p.Found = p.Found || r.Get("mode").Str() == "managed"
		address := r.Get("module").Str() + "." + r.Get("type").Str() + "." + r.Get("name").Str()
		for _, instance := range r.Get("instances").Items() {
			p.marked.addResource(address, r.Get("type").Str(), storedObject(instance))
		}
	}
	p.LeavesResources = p.Found
	return p
}

// storedObject returns an instance of a state file.
func storedObject(instance *document.Node) object {
	attributes := instance.Get("attributes")
	o := object{text: func(attribute string) string { return attributes.Get(attribute).Str() }}
	for _, path := range instance.Get("sensitive_attributes").Items() {
		o.sensitive.AddNode(attributeAt(attributes, path))
	}
	return o
}

// attributeAt returns the part of value that an entry of sensitive_attributes points to, or nil.
func attributeAt(value, path *document.Node) *document.Node {
	for _, step := range path.Items() {
		key := untyped(step.Get("value"))
		if value == nil || key == nil {
			return nil
		}
		if i, err := strconv.Atoi(string(document.CanonicalJSON(key))); err == nil && i >= 0 && i < len(untyped(value).Items()) {
			value = untyped(value).Items()[i]
		} else if value.Has(key.Str()) {
			value = value.Get(key.Str())
		} else {
			value = untyped(value).Get(key.Str())
		}
	}
	return untyped(value)
}

// untyped unwraps a dynamically typed value, which the state stores together with its type.
func untyped(n *document.Node) *document.Node {
	if n.Has("type") && n.Has("value") && len(n.Fields()) == 2 {
		return n.Get("value")
	}
	return n
}
