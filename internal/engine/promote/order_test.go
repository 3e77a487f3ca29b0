package promote

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestKindsOfOrders(t *testing.T) {
	t.Parallel()
	type facts struct {
		kind                  kind
		lastState, takesReady bool
	}
	for name, row := range map[string]struct {
		order order
		want  facts
	}{
		"the source's head":        {order{Request: Request{Authored: true}}, facts{kind: headRelease, takesReady: true}},
		"named Units":              {order{Request: Request{Authored: true}, selection: resource.PromotionSelection{Units: []string{"web"}}}, facts{kind: headRelease}},
		"named files":              {order{Request: Request{Files: []string{"web.yaml"}}}, facts{kind: headRelease}},
		"a reviewed plan":          {order{Request: Request{Authored: true}, basis: reviewed}, facts{kind: headRelease}},
		"a replayed candidate":     {order{Request: Request{Authored: true}, basis: replay}, facts{kind: headRelease}},
		"a tag":                    {order{Request: Request{Authored: true, SourceDesiredRevision: "v1"}}, facts{kind: namedRelease}},
		"settings":                 {order{Request: Request{Authored: true, SourceDesiredRevision: LastPromoted}}, facts{kind: setting, lastState: true}},
		"a hotfix":                 {order{Request: Request{Authored: true, Hotfix: true}}, facts{kind: hotfix, lastState: true}},
		"a hotfix on top of a tag": {order{Request: Request{Authored: true, Hotfix: true, SourceDesiredRevision: "v1"}}, facts{kind: hotfix}},
	} {
		if got := (facts{row.order.kind(), row.order.wantsLastState(), row.order.takesWhatIsReady()}); got != row.want {
			t.Errorf("%s: want %+v, got %+v", name, row.want, got)
		}
	}
}

func TestPlanOfOtherRulesIsOutdated(t *testing.T) {
	t.Parallel()
	content := map[string]changeset.Content{}
	for name, row := range map[string]struct {
		planned  changeset.Promotion
		outdated bool
	}{
		"the present rules":       {planned: changeset.Promotion{Content: content, Proven: true, Rules: 1}},
		"not proven, so no rules": {planned: changeset.Promotion{Content: content}},
		"proven by earlier rules": {planned: changeset.Promotion{Content: content, Proven: true}, outdated: true},
		"proven by later rules":   {planned: changeset.Promotion{Content: content, Proven: true, Rules: 2}, outdated: true},
		"a range by the rules of a plain revision": {planned: changeset.Promotion{Content: content, Proven: true, Rules: 1,
			Selection: resource.PromotionSelection{Hotfix: true, Since: "a"}}, outdated: true},
		"without recorded content": {outdated: true},
	} {
		if err := checkRules(&row.planned); errors.As(err, new(*OutdatedError)) != row.outdated {
			t.Errorf("%s: want outdated %t, got %v", name, row.outdated, err)
		}
	}
}

// A promotion that is repeated after its publication keeps its plan ID.
func TestWhichStoredPlanIsOfTheSamePromotion(t *testing.T) {
	t.Parallel()
	planned := changeset.Promotion{DesiredRevision: "d1", SpecificationRevision: "s1", Digest: "1234", Base: "b1"}
	for name, row := range map[string]struct {
		edit func(*changeset.Promotion)
		want bool
	}{
		"on an earlier base":   {func(p *changeset.Promotion) { p.Base = "b0" }, true},
		"without an ID":        {func(p *changeset.Promotion) { p.Digest = "" }, false},
		"of another release":   {func(p *changeset.Promotion) { p.DesiredRevision = "d0" }, false},
		"of other documents":   {func(p *changeset.Promotion) { p.SpecificationRevision = "s0" }, false},
		"of another selection": {func(p *changeset.Promotion) { p.Selection.Units = []string{"web"} }, false},
	} {
		stored := planned
		row.edit(&stored)
		if got := isSamePromotion(&stored, &planned); got != row.want {
			t.Errorf("%s: want %t, got %t", name, row.want, got)
		}
	}
}
