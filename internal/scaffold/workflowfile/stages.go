package workflowfile

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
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
	{sharedTier, anyWord("common", "bootstrap", "global", "shared", "mgmt", "management")},
	{productionTier, anyWord("live")},
}

func anyWord(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`\b(` + strings.Join(patterns, "|") + `)\d*\b`)
}

// tierOf guesses the tier of an environment from its name. An unknown name counts as shared if read is set, which means that other
// environments read its outputs.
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

// A UnitNode is a Unit in the graph that orders the environments.
type UnitNode struct {
	Environment string
	Producers   []*UnitNode
}

// Sources lists the environments that each promotion target may be promoted from.
type Sources map[string][]string

// before returns the sources that precede a target. They lack those that the target itself promotes to, directly or not, as when staging
// also takes the hotfixes of prod.
func (s Sources) before(target string) []string {
	return slices.DeleteFunc(slices.Clone(s[target]), func(source string) bool {
		upstream := graph.Reachable([]string{source}, func(name string) []string { return s[name] })
		return slices.Contains(upstream, target)
	})
}

// Stages groups the environments in the order of deployment: producers before their consumers, then the sources of promotions before
// their targets, and otherwise by tier.
//
// An environment appears again if some of its Units had to wait for a later one. For example, if prod/app reads shared/network and
// shared/dns reads prod/app, the stages are shared, prod and shared again. Environments whose Units form a cycle are the last stage.
func Stages(units []*UnitNode, sources Sources) (groups [][]string) {
	pending := map[*UnitNode]bool{}
	exported := map[*UnitNode]bool{} // Units that another environment reads
	for _, u := range units {
		pending[u] = true
		for _, p := range u.Producers {
			exported[p] = exported[p] || p.Environment != u.Environment
		}
	}
	awaitsSource := func(environment string) bool {
		return slices.ContainsFunc(sources.before(environment), func(source string) bool {
			return stageOf(groups, source) < 0 && slices.ContainsFunc(units, func(u *UnitNode) bool { return u.Environment == source })
		})
	}
	for len(pending) > 0 {
		ready := deployable(pending)
		stage := nextStage(ready, exported, awaitsSource)
		if len(stage) == 0 { // a source reads from its target
			stage = nextStage(ready, exported, func(string) bool { return false })
		}
		if len(stage) == 0 {
			for u := range pending {
				stage = append(stage, u.Environment)
			}
			return append(groups, slices.Compact(slices.Sorted(slices.Values(stage))))
		}
		maps.DeleteFunc(pending, func(u *UnitNode, _ bool) bool { return ready[u] && slices.Contains(stage, u.Environment) })
		groups = append(groups, stage)
	}
	return groups
}

// deployable reports for each pending Unit whether a run of its environment alone would deploy it. That is the case if each of its
// pending producers is in the same environment, and is deployable too.
func deployable(pending map[*UnitNode]bool) map[*UnitNode]bool {
	ready := map[*UnitNode]bool{}
	var visit func(u *UnitNode) bool
	visit = func(u *UnitNode) bool {
		if _, known := ready[u]; !known {
			ready[u] = false // a cycle that leads back here ends the recursion
			blocks := func(p *UnitNode) bool { return pending[p] && (p.Environment != u.Environment || !visit(p)) }
			ready[u] = !slices.ContainsFunc(u.Producers, blocks)
		}
		return ready[u]
	}
	for u := range pending {
		visit(u)
	}
	return ready
}

// nextStage returns the environments to deploy next. ready is the result of deployable, and exported holds the Units that another
// environment reads. An environment is a candidate if all its pending Units are ready, or if an exported one is, which unblocks another
// environment. It takes the candidates of the lowest tier that are not postponed, and among them prefers those whose Units are all ready.
func nextStage(ready, exported map[*UnitNode]bool, postponed func(environment string) bool) []string {
	waits := map[string]bool{}
	unblocks := map[string]bool{}
	for u, ok := range ready {
		waits[u.Environment] = waits[u.Environment] || !ok
		unblocks[u.Environment] = unblocks[u.Environment] || (ok && exported[u])
	}
	byTier := map[tier][]string{}
	for _, name := range slices.Sorted(maps.Keys(waits)) {
		if isCandidate := !waits[name] || unblocks[name]; isCandidate && !postponed(name) {
			t := tierOf(name, unblocks[name])
			byTier[t] = append(byTier[t], name)
		}
	}
	if len(byTier) == 0 {
		return nil
	}
	lowest := byTier[slices.Min(slices.Collect(maps.Keys(byTier)))]
	if complete := slices.DeleteFunc(slices.Clone(lowest), func(name string) bool { return waits[name] }); len(complete) > 0 {
		return complete
	}
	return lowest
}
