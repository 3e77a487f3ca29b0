package helm

import (
	"slices"
	"strings"
	"testing"

	status "helm.sh/helm/v4/pkg/release/common"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// historyWith returns revisions with some statuses, oldest first.
func historyWith(statuses string) (h history) {
	for i, s := range strings.Fields(statuses) {
		h = append(history{revisionOf(i+1, status.Status(s), "")}, h...)
	}
	return h
}

func versionsIn(h history) (versions []int) {
	for _, revision := range h {
		if revision != nil {
			versions = append(versions, revision.Version)
		}
	}
	return versions
}

func TestHistory(t *testing.T) {
	t.Parallel()
	for statuses, want := range map[string]struct {
		next                     int
		current, live, traceable []int
		unfinished               bool
	}{
		"":                                  {next: 1},
		"failed":                            {2, nil, []int{1}, []int{1}, false},
		"superseded deployed":               {3, []int{2}, []int{2}, []int{2}, false},
		"superseded failed deployed failed": {5, []int{3}, []int{4, 3}, []int{4, 3, 2}, false},
		"superseded superseded failed":      {4, []int{2}, []int{3, 2, 1}, []int{3, 2, 1}, false},
		"superseded uninstalled":            {next: 3},
		"deployed pending-upgrade":          {3, []int{1}, []int{2, 1}, []int{2, 1}, true},
		"uninstalling":                      {2, nil, []int{1}, []int{1}, true},
	} {
		h := historyWith(statuses)
		current, live, traceable := versionsIn(history{h.current()}), versionsIn(h.live()), versionsIn(h.traceable())
		if !slices.Equal(want.current, current) || !slices.Equal(want.live, live) || !slices.Equal(want.traceable, traceable) {
			t.Errorf("%q: want %+v, got current %v, live %v and traceable %v", statuses, want, current, live, traceable)
		}
		if next, busy := h.nextRevision(), unfinished(h.last()); next != want.next || busy != want.unfinished {
			t.Errorf("%q: want %+v, got next %d and unfinished %t", statuses, want, next, busy)
		}
	}
}

func TestForeignHistory(t *testing.T) {
	t.Parallel()
	manual := func(version int, s status.Status) history { return history{byHand(revisionOf(version, s, ""))} }
	for name, c := range map[string]struct {
		history history
		foreign bool
		owner   owner
	}{
		"none":                    {},
		"ours":                    {historyWith("deployed"), false, app},
		"installed by hand":       {manual(1, status.StatusDeployed), true, owner{}},
		"failed by hand":          {manual(1, status.StatusFailed), false, owner{}},
		"upgraded by hand":        {append(manual(2, status.StatusDeployed), historyWith("superseded")...), false, app},
		"our takeover has failed": {append(history{revisionOf(2, status.StatusFailed, "")}, manual(1, status.StatusDeployed)...), true, app},
	} {
		if foreign, by := c.history.isForeign(), c.history.owner(); foreign != c.foreign || by != c.owner {
			t.Errorf("%s: want %t and %v, got %t and %v", name, c.foreign, c.owner, foreign, by)
		}
	}
}

func TestChooseStep(t *testing.T) {
	t.Parallel()
	const published = "chart: {repository: 'https://charts.example.test', name: shop, version: 1.0.0"
	for name, c := range map[string]struct {
		statuses, fields string
		// deployed is the chart of the first revision, and that of the Unit is source@one.
		deployed   string
		values     values
		rolledBack bool
		want       step
	}{
		"no release":                        {want: install},
		"a failed installation":             {statuses: "failed", want: install},
		"the same inputs":                   {statuses: "deployed", want: restore},
		"another chart":                     {statuses: "deployed", deployed: "source@other", want: upgrade},
		"other values":                      {statuses: "deployed", values: values{tree: tree{"a": "b"}}, want: upgrade},
		"unknown values":                    {statuses: "deployed", values: values{unknown: []string{"/a"}}, want: upgrade},
		"a failed upgrade since":            {statuses: "deployed failed", want: upgrade},
		"a rollback":                        {statuses: "deployed failed", rolledBack: true, want: rollback},
		"a rollback that Helm has lost":     {statuses: "deployed", deployed: "source@other", rolledBack: true, want: upgrade},
		"no deployed revision":              {statuses: "superseded", want: upgrade},
		"the same published chart":          {statuses: "deployed", fields: published + "}", deployed: "shop-1.0.0@a", want: restore},
		"another version":                   {statuses: "deployed", fields: published + "}", deployed: "shop-0.9.0@a", want: upgrade},
		"the same version, another archive": {statuses: "deployed", fields: published + ", digest: b}", deployed: "shop-1.0.0@a", want: upgrade},
	} {
		o := offline(driver.Unit{Spec: specOf(t, c.fields), Mode: driver.Mode{RolledBack: c.rolledBack}}, historyWith(c.statuses)...)
		if c.deployed != "" {
			o.history[len(o.history)-1].Info.Description = describedAs + c.deployed
		}
		in := inputs{values: c.values}
		if c.fields == "" {
			in.chart = &loadedChart{id: "source@one"}
		}
		got, target := o.chooseStep(in)
		if needsTarget := got == restore || got == rollback; got != c.want || needsTarget != (target != nil) {
			t.Errorf("%s: want %s, got %s to %v", name, c.want, got, versionsIn(history{target}))
		}
	}
}

func TestPinnedDigest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ pinned, receipt, stored, want string }{
		"a new version":   {receipt: "shop-0.9.0@a", stored: "shop-0.8.0@b"},
		"by the spec":     {pinned: "c", receipt: "shop-1.0.0@a", want: "c"},
		"by the Receipt":  {receipt: "shop-1.0.0@a", stored: "shop-1.0.0@b", want: "a"},
		"by the revision": {receipt: "shop-2.0.0@a", stored: "shop-1.0.0@b", want: "b"},
	} {
		l := loader{spec: spec{Chart: &publishedChart{Name: "shop", Version: "1.0.0", Digest: c.pinned}}}
		l.unit.Previous.Result = decode(t, "{release: {chart: "+c.receipt+"}}")
		h := historyWith("deployed")
		h[0].Info.Description = describedAs + c.stored
		if got := l.pinnedDigest(h); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
