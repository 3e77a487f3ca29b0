package resource

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestServiceUnitsSeparateAndJoin(t *testing.T) {
	t.Parallel()
	services := ServiceUnits{"auth": {"auth", "auth-image"}, "shop": {"db"}}
	for _, tt := range []struct {
		a, b             string
		separates, joins bool
	}{
		{"api", "web", false, false},
		{"auth", "auth-image", false, true},
		{"shop/app", "shop/db", false, true},
		{"api", "db", true, false},
		{"auth", "db", true, false},
		{"api", "shop/db", true, false},
		{"db", "shop/db", true, false},
	} {
		if separates, joins := services.Separates(tt.a, tt.b), services.Joins(tt.a, tt.b); separates != tt.separates || joins != tt.joins {
			t.Errorf("want %+v, got separates: %t, joins: %t", tt, separates, joins)
		}
	}
}

func TestServiceUnitsFollowRenames(t *testing.T) {
	t.Parallel()
	services := ServiceUnits{"data": {"db"}, "auth": {"auth"}}
	for name, tt := range map[string]struct {
		renames map[string]string
		want    []string
	}{
		"the old name is listed":        {map[string]string{"db": "pg"}, []string{"db", "pg"}},
		"the new name is listed":        {map[string]string{"pg": "db"}, []string{"db", "pg"}},
		"a middle name is listed":       {map[string]string{"base": "pg", "db": "pg"}, []string{"base", "db", "pg"}},
		"a listed name keeps its entry": {map[string]string{"db": "auth"}, []string{"db"}},
		"a Stack takes the Unit over":   {map[string]string{"db": "shop/db"}, []string{"db"}},
		"no name is listed":             {map[string]string{"api": "web"}, []string{"db"}},
	} {
		if diff := cmp.Diff(ServiceUnits{"data": tt.want, "auth": {"auth"}}, services.Following(tt.renames)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestServiceUnitsLineIsValid(t *testing.T) {
	t.Parallel()
	want := ServiceUnits{"auth": {"auth", "auth-image"}, "no": {"2024", "null"}}
	env, err := DecodeEnvironment("environment.yaml",
		[]byte("apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec:\n  policy:\n    "+want.Line()), "dev")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, env.Policy.ServiceUnits); diff != "" {
		t.Errorf("%s (-want +got):\n%s", want.Line(), diff)
	}
}
