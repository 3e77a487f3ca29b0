package adopt

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A tier is the position of an environment on the way to production.
type tier int

const (
	sharedTier tier = iota
	developmentTier
	testTier
	stagingTier
	unknownTier
	productionTier
)

// tierNames are tried in order, so pre-prod is not production, and shared-prod is.
var tierNames = []struct {
	tier  tier
	words *regexp.Regexp
}{
	{stagingTier, anyWord("(pre|non)-?(prod|production|prd)")},
	{productionTier, anyWord("prod", "production", "prd")},
	{stagingTier, anyWord("stage", "staging", "stg", "uat", "demo")},
	{testTier, anyWord("test", "testing", "qa", "int", "integration")},
	{developmentTier, anyWord("dev", "develop", "development", "sandbox", "preview")},
	{sharedTier, anyWord(append([]string{"common", "bootstrap"}, groupEnvironments...)...)},
	{productionTier, anyWord("live")},
}

func anyWord(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`\b(` + strings.Join(patterns, "|") + `)\d*\b`)
}

// tierOf judges an environment by its name. One with an unknown name is shared if other environments read it.
func tierOf(environment string, read bool) tier {
	for _, name := range tierNames {
		if name.words.MatchString(environment) {
			return name.tier
		}
	}
	if read {
		return sharedTier
	}
	return unknownTier
}

// stages groups the environments in the order of deployment: producers before their consumers, and otherwise by tier. An
// environment appears again if some of its Units had to wait for a later one. The dependencies must have no cycle.
func stages(instances []*instance) (groups [][]string) {
	pending, exported := map[*instance]bool{}, map[*instance]bool{}
	for _, in := range instances {
		pending[in] = true
		for _, d := range in.dependencies {
			exported[d.producer] = exported[d.producer] || in.environmentOf(d.producer) != ""
		}
	}
	for len(pending) > 0 {
		ready := deployable(pending)
		stage := nextStage(ready, exported)
		maps.DeleteFunc(pending, func(in *instance, _ bool) bool { return ready[in] && slices.Contains(stage, in.environment) })
		groups = append(groups, stage)
	}
	return groups
}

// deployable reports for each pending instance whether a run of its environment alone would deploy it.
func deployable(pending map[*instance]bool) map[*instance]bool {
	ready := map[*instance]bool{}
	var visit func(in *instance) bool
	visit = func(in *instance) bool {
		if _, known := ready[in]; !known {
			ready[in] = !slices.ContainsFunc(in.dependencies, func(d *dependency) bool {
				return pending[d.producer] && (in.environmentOf(d.producer) != "" || !visit(d.producer))
			})
		}
		return ready[in]
	}
	for in := range pending {
		visit(in)
	}
	return ready
}

// nextStage returns the environments of the lowest tier that can be deployed in full or, failing that, far enough to unblock another.
func nextStage(ready, exported map[*instance]bool) []string {
	waits, unblocks := map[string]bool{}, map[string]bool{}
	for in, ok := range ready {
		waits[in.environment] = waits[in.environment] || !ok
		unblocks[in.environment] = unblocks[in.environment] || ok && exported[in]
	}
	byTier := map[tier][]string{}
	for _, name := range slices.Sorted(maps.Keys(waits)) {
		if t := tierOf(name, unblocks[name]); !waits[name] || unblocks[name] {
			byTier[t] = append(byTier[t], name)
		}
	}
	lowest := byTier[slices.Min(slices.Collect(maps.Keys(byTier)))]
	if complete := filter(lowest, func(name string) bool { return !waits[name] }); len(complete) > 0 {
		return complete
	}
	return lowest
}
