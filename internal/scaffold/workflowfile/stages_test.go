package workflowfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestStages(t *testing.T) {
	t.Parallel()
	// A Unit is ENVIRONMENT or ENVIRONMENT/NAME, followed by <PRODUCER if it reads an earlier one. TARGET=SOURCE is a promotion.
	for units, want := range map[string]string{
		"prod staging qa dev global":                                      "[[global] [dev] [qa] [staging] [prod]]",
		"prod-us prod-eu pre-prod dev2 products":                          "[[dev2] [pre-prod] [products] [prod-eu prod-us]]",
		"network dev<network staging prod":                                "[[network] [dev] [staging] [prod]]",
		"prod dev<prod":                                                   "[[prod] [dev]]",
		"network shared/a shared/b<network dev<shared/a":                  "[[network] [shared] [dev]]",
		"shared dev<shared prod<shared shared/b<prod":                     "[[shared] [dev] [prod] [shared]]",
		"prod shared/a<prod shared/b<shared/a dev/a<shared/b":             "[[prod] [shared] [dev]]",
		"a b a/2<b b/2<a":                                                 "[[a b] [a b]]",
		"dev/a<dev/a prod":                                                "[[prod] [dev]]",
		"dev prod-a prod-b prod-c prod-a=dev prod-b=prod-a prod-c=prod-a": "[[dev] [prod-a] [prod-b prod-c]]",
		"dev prod dr dr=prod":                                             "[[dev] [prod] [dr]]",
		"dev staging prod prod-b staging=dev staging=prod prod=staging":   "[[dev] [staging] [prod prod-b]]",
		"prod dev<prod prod=dev":                                          "[[prod] [dev]]",
		"dev prod dev=removed prod=prod":                                  "[[dev] [prod]]",
	} {
		byName, sources := map[string]*UnitNode{}, Sources{}
		for unit := range strings.FieldsSeq(units) {
			if target, source, promotes := strings.Cut(unit, "="); promotes {
				sources[target] = append(sources[target], source)
				continue
			}
			name, producer, reads := strings.Cut(unit, "<")
			environment, _, _ := strings.Cut(name, "/")
			if byName[name] = (&UnitNode{Environment: environment}); reads {
				byName[name].Producers = []*UnitNode{byName[producer]}
			}
		}
		if got := fmt.Sprint(Stages(slices.Collect(maps.Values(byName)), sources)); got != want {
			t.Errorf("%s: want %s, got %s", units, want, got)
		}
	}
}
