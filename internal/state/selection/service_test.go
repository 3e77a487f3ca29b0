package selection

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// applications returns two direct applications on a shared database, with some Units added or replaced.
func applications(declared resource.ServiceUnits, more Map) *Graph {
	return New(applicationUnits(more), declared)
}

func applicationUnits(more Map) Map {
	units := Map{
		"db":    {},
		"image": {},
		"api":   {Producers: names("db image"), Artifacts: names("image")},
		"web":   {Producers: names("db")},
	}
	maps.Copy(units, more)
	return units
}

func TestDeclaredServices(t *testing.T) {
	for name, c := range map[string]struct {
		declared resource.ServiceUnits
		want     string
	}{
		"nothing is declared":                  {nil, "api[api image] db[db] web[web]"},
		"a Unit is declared":                   {resource.ServiceUnits{"data": names("db")}, "api[api image] data[db] web[web]"},
		"the members need no connection":       {resource.ServiceUnits{"edge": names("image web")}, "api[api] db[db] edge[image web]"},
		"unknown Units are ignored":            {resource.ServiceUnits{"data": names("db pg"), "mail": names("smtp")}, "api[api image] data[db] web[web]"},
		"a Unit may have the name of an entry": {resource.ServiceUnits{"web": names("db")}, "api[api image] web[db] web[web]"},
	} {
		var services []string
		for _, service := range applications(c.declared, nil).AllServices() {
			services = append(services, fmt.Sprint(service.Name, service.Units))
		}
		if got := strings.Join(services, " "); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}

func TestServiceByName(t *testing.T) {
	g := applications(resource.ServiceUnits{"data": names("db"), "mail": names("smtp")}, Map{"web/app": {}})
	for name, want := range map[string]string{"web": "web/app", "data": "db", "db": "db", "image": "api image", "mail": "", "web/app": "", "": ""} {
		if got, found := g.Service(name); strings.Join(got.Units, " ") != want || found != (want != "") {
			t.Errorf("%q: want %q, got %v, %t", name, want, got.Units, found)
		}
	}
}

func TestDeclaringGroups(t *testing.T) {
	for _, c := range []struct {
		name     string
		declared resource.ServiceUnits
		more     Map
		want     string
	}{
		{name: "applications that share a producer", want: "api: [api, db, image, web]"},
		{name: "two groups and a single Unit", more: Map{"cron": {}, "dns": {}, "mail": {Producers: names("dns")}},
			want: "api: [api, db, image, web], dns: [dns, mail]"},
		{name: "no group passes a declared Unit", declared: resource.ServiceUnits{"edge": names("web")}, more: Map{"cdn": {Producers: names("web")}},
			want: "api: [api, db, image], edge: [web]"},
		{name: "a Stack has the name", more: Map{"api/proxy": {Producers: names("db")}}, want: "api-group: [api, db, image, web]"},
		{name: "an entry has the name", declared: resource.ServiceUnits{"api": names("web")}, want: "api: [web], api-group: [api, db, image]"},
		{name: "an application needs no entry", declared: resource.ServiceUnits{"db": names("db")}},
	} {
		got, found := applications(c.declared, c.more).DeclaringGroups()
		if found != (c.want != "") || (found && got.Line() != "serviceUnits: {"+c.want+"}") {
			t.Errorf("%s: want {%s}, got %s, %t", c.name, c.want, got.Line(), found)
		}
	}
}
