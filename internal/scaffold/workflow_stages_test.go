package scaffold

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestStages(t *testing.T) {
	t.Parallel()
	// A Unit is ENVIRONMENT or ENVIRONMENT/NAME, followed by <PRODUCER if it reads an earlier one.
	for units, want := range map[string]string{
		"prod staging qa dev global":                          "[[global] [dev] [qa] [staging] [prod]]",
		"prod-us prod-eu pre-prod dev2 products":              "[[dev2] [pre-prod] [products] [prod-eu prod-us]]",
		"network dev<network staging prod":                    "[[network] [dev] [staging] [prod]]",
		"prod dev<prod":                                       "[[prod] [dev]]",
		"network shared/a shared/b<network dev<shared/a":      "[[network] [shared] [dev]]",
		"shared dev<shared prod<shared shared/b<prod":         "[[shared] [dev] [prod] [shared]]",
		"prod shared/a<prod shared/b<shared/a dev/a<shared/b": "[[prod] [shared] [dev]]",
		"a b a/2<b b/2<a":                                     "[[a b] [a b]]",
		"dev/a<dev/a prod":                                    "[[prod] [dev]]",
	} {
		byName := map[string]*UnitNode{}
		for unit := range strings.FieldsSeq(units) {
			name, producer, reads := strings.Cut(unit, "<")
			environment, _, _ := strings.Cut(name, "/")
			if byName[name] = (&UnitNode{Environment: environment}); reads {
				byName[name].Producers = []*UnitNode{byName[producer]}
			}
		}
		if got := fmt.Sprint(Stages(slices.Collect(maps.Values(byName)))); got != want {
			t.Errorf("%s: want %s, got %s", units, want, got)
		}
	}
}
