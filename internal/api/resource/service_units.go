package resource

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// ServiceUnits is policy.serviceUnits: the direct Units of each declared service, by the name of the service. It is nil if nothing is
// declared. No method modifies its receiver.
type ServiceUnits map[string][]string

// ServiceOf returns the name of the service that lists a Unit, or "".
func (s ServiceUnits) ServiceOf(unit string) string {
	for name, units := range s {
		if slices.Contains(units, unit) {
			return name
		}
	}
	return ""
}

// Assigned reports whether a Stack or a declaration decides the service of a Unit. For any other Unit, its dependencies do.
func (s ServiceUnits) Assigned(unit string) bool {
	return StackOf(unit) != "" || s.ServiceOf(unit) != ""
}

// Separates reports whether Stacks or declarations put two Units into different services. It is false if neither is Assigned. Such
// Units are one service if one reads the other, so for a consumer and its producer the answer needs no graph.
func (s ServiceUnits) Separates(a, b string) bool {
	return StackOf(a) != StackOf(b) || s.ServiceOf(a) != s.ServiceOf(b)
}

// Joins reports whether two Units are in one Stack or in one declared service.
func (s ServiceUnits) Joins(a, b string) bool { return s.Assigned(a) && !s.Separates(a, b) }

// With returns the declarations with more Units in one service.
func (s ServiceUnits) With(service string, units ...string) ServiceUnits {
	all := ServiceUnits{}
	maps.Copy(all, s)
	all[service] = slices.Sorted(slices.Values(slices.Concat(s[service], units)))
	return all
}

// Following returns the declarations with all names of each renamed Unit. renames has the new names, by former name. An environment
// may have either name while a rename is on its way, and its history has both.
func (s ServiceUnits) Following(renames map[string]string) ServiceUnits {
	all := s
	join := func(unit, listed string) {
		if service := all.ServiceOf(listed); service != "" && !all.Assigned(unit) {
			all = all.With(service, unit)
		}
	}
	formerNames := slices.Sorted(maps.Keys(renames))
	for _, former := range formerNames {
		join(renames[former], former)
	}
	for _, former := range formerNames {
		join(former, renames[former])
	}
	return all
}

// Line returns the field as one line of an Environment's policy.
func (s ServiceUnits) Line() string {
	var entries []string
	for _, service := range slices.Sorted(maps.Keys(s)) {
		var units []string
		for _, unit := range s[service] {
			units = append(units, yamlName(unit))
		}
		entries = append(entries, yamlName(service)+": ["+strings.Join(units, ", ")+"]")
	}
	return "serviceUnits: {" + strings.Join(entries, ", ") + "}"
}

// yamlName quotes a name that YAML would read as another type, such as "no" or "2024".
func yamlName(name string) string {
	n, err := document.Decode("name.yaml", []byte("name: "+name))
	if err != nil || !document.Equal(n.Get("name"), document.NewString(name)) {
		return strconv.Quote(name)
	}
	return name
}

func serviceUnitsOf(n *document.Node) ServiceUnits {
	if len(n.Fields()) == 0 {
		return nil
	}
	services := ServiceUnits{}
	for _, f := range n.Fields() {
		services[f.Key] = slices.Sorted(slices.Values(f.Value.Strs()))
	}
	return services
}

// checkServiceUnits refuses a Unit that is in two services, one of which may be its Stack. keys is the path of the field in n.
func checkServiceUnits(file string, n *document.Node, keys ...string) error {
	c := shape.Checker{File: file, Path: slices.Clone(keys)}
	serviceOf := map[string]string{}
	for _, service := range n.Path(keys...).Fields() {
		c.In(service.Key)
		for i, item := range service.Value.Items() {
			c.In(strconv.Itoa(i))
			switch unit := item.Str(); {
			case StackOf(unit) != "":
				c.AddError(item, unit+" belongs to the Stack "+StackOf(unit)+", which is a service already", "list only direct Units")
			case serviceOf[unit] != "":
				c.AddError(item, unit+" is already in the service "+serviceOf[unit], "list it once; give a shared Unit a service of its own")
			default:
				serviceOf[unit] = service.Key
			}
			c.Out()
		}
		c.Out()
	}
	return c.Err()
}

// ServiceUnitsShape is the shape of stored ServiceUnits.
var ServiceUnitsShape = shape.Table("", NameRule, &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(QualifiedNameRule), MinItems: 1})
