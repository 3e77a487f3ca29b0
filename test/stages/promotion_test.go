package stages

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A promotion is a planned release of orders from dev to partner, whose job waits for its approver.
type promotion struct {
	commit, version string
	// deployments counts those of dev before the plan.
	deployments int
}

// planPromotion plans the promotion of what dev runs. It returns nil if no job waits afterwards, as when dev has failed.
func (s *sequence) planPromotion(service string) *promotion {
	if service != "orders" {
		return nil
	}
	p := promotion{commit: gittest.Run(s.t, s.clone, "rev-parse", "HEAD"), version: s.live("dev", service), deployments: len(s.deployed("dev", service))}
	if s.promotionJob(p, "plan-promotion") == 0 {
		return nil
	}
	return &p
}

// promote approves a promotion, and checks that it deploys the planned version unless that was withdrawn.
func (s *sequence) promote(p promotion) {
	before := s.live("partner", "orders")
	s.promotionJob(p, "partner")
	got := s.live("partner", "orders")
	deployed := s.deployed("dev", "orders")
	returned := hasReturned(deployed, p.version)
	undisputed := onlyNewFrom(deployed, p.deployments) && !s.reverted[p.version] && len(s.held) == 0
	switch {
	case got == before && !undisputed:
	case got != p.version:
		s.t.Fatalf("want the planned %s in partner, got %q:\n%s", p.version, got, s.log)
	case returned:
		s.t.Fatalf("partner got %s, from which dev has returned:\n%s", got, s.log)
	case !slices.Contains(s.passed("dev", "orders"), got):
		s.t.Fatalf("partner got %s, which has not passed in dev:\n%s", got, s.log)
	}
}

// promotionJob runs one job of a promotion. Only these jobs have partner as a stage, because pushes have no work there.
func (s *sequence) promotionJob(p promotion, name string) (next int) {
	s.env = []string{"STAGES=shared dev partner"}
	defer func() { s.env = nil }()
	next, _ = s.job(p.commit, name, "operation=promote", "environment=partner", "service=orders")
	return next
}

// onlyNewFrom reports whether each deployment from an index on was the first of its version.
func onlyNewFrom(deployed []string, index int) bool {
	for i := index; i < len(deployed); i++ {
		if slices.Contains(deployed[:i], deployed[i]) {
			return false
		}
	}
	return true
}

// hasReturned reports whether the last deployment of a version was followed by an older one that was deployed before.
func hasReturned(deployed []string, version string) bool {
	for i, v := range slices.Backward(deployed) {
		if v == version {
			break
		}
		if number(v) < number(version) && slices.Contains(deployed[:i], v) {
			return true
		}
	}
	return false
}
