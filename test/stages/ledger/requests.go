package ledger

import (
	"maps"
	"slices"
)

// A Request is what one person has asked of one environment. Its versions are fixed when the run starts. The zero value asks for nothing,
// as a push or the schedule does in an environment that changes by promotion.
type Request struct {
	// versions has the services that it covers.
	versions map[string]Version
	// restores is set for a rollback.
	restores bool
	// onlySettings is set for a request for settings.
	onlySettings bool
	// reapplies is set for a reapply.
	reapplies bool
	// mustFail is set if the request cannot be carried out, although it leaves no service pending.
	mustFail bool
	// takesWhatIsReady is set for a promotion that names no service. It must leave out those with an initial obstacle, and go on.
	takesWhatIsReady bool
	// obstacles returns those that stand in the way now. It may be nil.
	obstacles func() []obstacle
	// initial are those from the start of the run. They still count later, because a job does no more than its preview.
	initial []obstacle
	// basis is set for a promotion.
	basis map[string]basis
}

// An obstacle explains why a Request is not carried out, or only in part.
type obstacle struct {
	// service is "" for an obstacle that explains only the refusal of the whole request.
	service, reason string
	// forbids is set if the version of the service must not change.
	forbids bool
	// suspends is set if its present version must not be deployed either.
	suspends bool
}

// Covers returns the services of the request, sorted.
func (r Request) Covers() []string { return slices.Sorted(maps.Keys(r.versions)) }

// Pending returns the services of a request that do not run its version in an environment, sorted.
func (l *Ledger) Pending(environment string, r Request) []string {
	return slices.DeleteFunc(r.Covers(), func(service string) bool {
		e := l.at(environment, service)
		return e.version == r.versions[service] && e.isFinished()
	})
}

// Excused returns a copy that may be refused as a whole.
func (r Request) Excused(reason string) Request { return r.with(obstacle{reason: reason}) }

func (r Request) with(obstacles ...obstacle) Request {
	r.initial = slices.Concat(r.initial, obstacles)
	return r
}

// HasObstacle reports whether the request may be refused now.
func (r Request) HasObstacle() bool { return len(r.allObstacles()) > 0 }

// watching returns a copy with further obstacles, which count from the start of the run and whenever they arise.
func (r Request) watching(find func() []obstacle) Request {
	earlier := r.obstacles
	r.obstacles = func() []obstacle { return slices.Concat(earlier(), find()) }
	return r.with(find()...)
}

func (r Request) allObstacles() []obstacle {
	if r.obstacles == nil {
		return r.initial
	}
	return slices.Concat(r.initial, r.obstacles())
}

// Deletion asks to destroy a service.
func (l *Ledger) Deletion(environment, service string) Request {
	r := Request{versions: map[string]Version{service: Deleted}}
	if l.IsHeld(environment, service) {
		return r.Excused(service + " is on hold")
	}
	return r
}

// Converge asks to finish some services, or all.
func (l *Ledger) Converge(environment string, services ...string) Request {
	versions := map[string]Version{}
	for _, service := range l.withProducers(l.orAll(services)) {
		versions[service] = l.Version(environment, service)
	}
	return l.previewed(environment, Request{versions: versions})
}

// Promotion asks for the versions that the source runs now. Without names it takes those of the documented services that are ready.
func (l *Ledger) Promotion(environment string, names, documented []string) Request {
	r := Request{versions: map[string]Version{}}
	for _, service := range l.withProducers(names) {
		r.versions[service] = l.offered(environment, service, l.Version(l.Source, service).Code)
	}
	if len(names) > 0 {
		return l.planned(environment, r)
	}
	r = l.whatIsReady(environment, documented)
	return l.planned(environment, r).watching(func() []obstacle { return l.withdrawnElsewhere(environment, r.versions) })
}

// Release asks for code of a service that the source has run before its present one. Its producer must not have changed since, and
// the service must have no later hotfix.
func (l *Ledger) Release(environment, service string, code Number) Request {
	r := Request{versions: map[string]Version{}}
	for _, included := range l.withProducers([]string{service}) {
		r.versions[included] = l.offered(environment, included, min(code, l.Version(l.Source, included).Code))
	}
	r = l.planned(environment, r)
	if code < l.Version(environment, service).Code {
		return r.with(obstacle{service: service, reason: "has newer code", forbids: true})
	}
	return r
}

// planned binds a promotion to the state that it is planned on.
func (l *Ledger) planned(environment string, r Request) Request {
	plan := plan{Ledger: l, environment: environment, versions: r.versions, basis: l.snapshot(environment), withdrawals: len(l.withdrawals)}
	r.obstacles, r.basis = plan.obstacles, plan.basis
	return r.with(plan.obstacles()...)
}

// AsRead returns the request of a run that names the plan of a promotion by its ID. That run plans again, so it must be refused if one of its
// services has another version now. It may be refused if one of them, or a consumer of a changing one, has changed in any way. Other releases are no excuse.
func (l *Ledger) AsRead(environment string, promotion Request) Request {
	now := l.snapshot(environment)
	isOvertaken := func(service string) bool {
		return now[service].version != promotion.basis[service].version && !promotion.basis[service].stopped
	}
	if slices.ContainsFunc(promotion.Covers(), isOvertaken) {
		for _, service := range promotion.Covers() {
			promotion = promotion.with(obstacle{service: service, reason: "is in a plan that has changed", forbids: true})
		}
	}
	for _, service := range l.Services() {
		_, isCovered := promotion.versions[service]
		producer := l.Producer[service]
		version, coversProducer := promotion.versions[producer]
		getsNewValues := coversProducer && version != promotion.basis[producer].version
		if (isCovered || getsNewValues) && now[service].state != promotion.basis[service].state {
			return promotion.Excused(service + " has changed since the plan")
		}
	}
	return promotion
}

func (l *Ledger) whatIsReady(environment string, services []string) Request {
	r := Request{versions: map[string]Version{}, takesWhatIsReady: true}
	for _, service := range services {
		v := l.offered(environment, service, l.Version(l.Source, service).Code)
		returns := v != l.Version(environment, service) && l.wasWithdrawn(0, place{environment, service}, v)
		switch {
		case !returns && !l.isWithdrawnElsewhere(environment, service, v.Code) && !l.IsHeld(l.Source, service):
			r.versions[service] = v
		case l.IncludesProducer:
			r = r.with(obstacle{service: service, reason: "was rolled back"})
		case l.IsHeld(l.Source, service) && l.Producer[service] != "":
			r = r.with(obstacle{service: l.Producer[service], reason: "has a consumer on hold in the source, which may not have tested its values"})
		}
	}
	return r
}

// Previous asks the members of a stage, or one environment, for the release before the present one. It returns a Request for each. A
// rollback that is unfinished, or whose run is repeated, does not go back again. If the members would neither withdraw nor restore the same
// release, it is meant only for those with the newest one.
func (l *Ledger) Previous(environments []string, service string, repeated bool) map[string]Request {
	requests := map[string]Request{}
	var results []Number
	withdrawn := map[string]Number{}
	for _, environment := range environments {
		e := l.at(environment, service)
		from := e.version
		to, found := e.previous()
		if e.isRestored() && (repeated || !e.isFinished()) {
			from, to, found = e.withdrawn, e.version, true
		}
		if found {
			requests[environment] = l.rollback(environment, service, to)
			results, withdrawn[environment] = append(results, to.newest()), from.newest()
		}
	}
	for environment, r := range requests {
		if len(requests) < len(environments) && len(l.Pending(environment, r)) == 0 {
			requests[environment] = r.Excused("only a member without a previous release may have work left")
		}
	}
	withdrawals := slices.Collect(maps.Values(withdrawn))
	if len(slices.Compact(results)) < 2 || slices.Min(withdrawals) == slices.Max(withdrawals) {
		return requests
	}
	for environment, from := range withdrawn {
		requests[environment] = requests[environment].Excused("the members run different releases")
		if from != slices.Max(withdrawals) {
			delete(requests, environment)
		}
	}
	return requests
}

// Rollback asks for the version of a merge that has run before.
func (l *Ledger) Rollback(environment, service string, to Number) Request {
	return l.rollback(environment, service, l.at(environment, service).atMerge(to))
}

func (l *Ledger) rollback(environment, service string, to Version) Request {
	return l.previewed(environment, Request{versions: map[string]Version{service: to}, restores: true})
}

// previewed binds a request to the present versions, which its approver sees.
func (l *Ledger) previewed(environment string, r Request) Request {
	previewed := l.snapshot(environment)
	r.obstacles = func() (obstacles []obstacle) {
		for service, v := range r.versions {
			switch now, then := l.at(environment, service), previewed[service]; {
			case now.version != v && now.version != then.version:
				obstacles = append(obstacles, obstacle{service: service, reason: "has got another version", forbids: true})
			case now.version != v && now.changes != then.changes:
				obstacles = append(obstacles, obstacle{service: service, reason: "has been released again"})
			case !r.restores && l.awaitsProducer(environment, service, r.versions):
				obstacles = append(obstacles, obstacle{service: service, reason: "waits for its producer"})
			}
		}
		return obstacles
	}
	return r
}

// A plan is a promotion with the state that it was planned on.
type plan struct {
	*Ledger
	environment string
	versions    map[string]Version
	basis       map[string]basis
	// withdrawals counts those before the plan.
	withdrawals int
}

func (p plan) obstacles() (obstacles []obstacle) {
	for service := range p.versions {
		if o := p.obstacleOf(service); o.reason != "" {
			o.service = service
			obstacles = append(obstacles, o)
		}
	}
	return obstacles
}

func (p plan) obstacleOf(service string) obstacle {
	v, now, then := p.versions[service], p.at(p.environment, service), p.basis[service]
	overtaken := now.version != v && now.version != then.version
	switch producer := p.Producer[service]; {
	case now.held:
		return obstacle{reason: "is on hold", forbids: true}
	case p.wasWithdrawn(p.withdrawals, place{p.environment, service}, v):
		return obstacle{reason: "was rolled back since the plan", forbids: true}
	case overtaken && (v.lacksPartOf(now.version) || now.version == Deleted):
		return obstacle{reason: "has got a newer version", forbids: true}
	case now.losesUnmergedHotfix(v):
		return obstacle{reason: "would lose its hotfix", forbids: true}
	case p.wasWithdrawn(p.withdrawals, place{p.Source, service}, p.at(p.Source, service).atMerge(v.Code)):
		return obstacle{reason: "was rolled back in the source since the plan", forbids: v.Code != now.version.Code}
	case now.revertsPartOf(v, then.edits):
		return obstacle{reason: "has a setting that was reverted since the plan"}
	case overtaken:
		return obstacle{reason: "has got another version"}
	case now.version != v && now.running() != then.running:
		return obstacle{reason: "has since deployed an unfinished version"}
	case v.Code < now.version.Code, now.version == Deleted:
		return obstacle{reason: "would go back"}
	case p.awaitsProducer(p.environment, service, p.versions):
		return obstacle{reason: "waits for its producer"}
	case producer != "" && p.versions[producer] == Deleted && p.at(p.environment, producer).changes != p.basis[producer].changes:
		return obstacle{reason: "has other input values"}
	case now.version != v && slices.ContainsFunc(p.Services(), func(other string) bool { return p.Producer[other] == service && p.isUnshown(other) }):
		return obstacle{reason: "has a consumer that the plan could not show"}
	}
	return obstacle{}
}

// isUnshown reports whether a service was held or suspended when the plan was made, and no longer is.
func (p plan) isUnshown(service string) bool {
	return p.basis[service].stopped && !p.isStopped(p.environment, service)
}

func (l *Ledger) isStopped(environment, service string) bool {
	return l.IsHeld(environment, service) || l.IsSuspended(environment, service)
}

// awaitsProducer reports whether the producer of a service is unfinished, and not among the covered services.
func (l *Ledger) awaitsProducer(environment, service string, covered map[string]Version) bool {
	producer := l.Producer[service]
	_, isCovered := covered[producer]
	return producer != "" && !isCovered && !l.at(environment, producer).isFinished()
}

// wasWithdrawn reports whether one of the withdrawals from an index on has taken a version from a place. Another setting does not make
// withdrawn shared files a new version.
func (l *Ledger) wasWithdrawn(from int, at place, v Version) bool {
	e := l.entries[at]
	return slices.ContainsFunc(l.withdrawals[from:], func(w withdrawal) bool {
		tookFiles := w.version.Code == v.Code && w.restored.Code != v.Code && e.version.Code != v.Code
		return w.place == at && (w.version == v || tookFiles)
	})
}

func (l *Ledger) withProducers(services []string) []string {
	for _, service := range services {
		if producer := l.Producer[service]; producer != "" && l.IncludesProducer {
			services = append(slices.Clip(services), producer)
		}
	}
	return services
}

// A basis is the state of a service at the start of a run.
type basis struct {
	state
	// edits counts those that main has of its settings.
	edits int
}

// A state is the part of a basis that only jobs and holds change.
type state struct {
	version          Version
	changes, running int
	stopped          bool
}

// snapshot returns the basis of each service of an environment.
func (l *Ledger) snapshot(environment string) map[string]basis {
	services := map[string]basis{}
	for service := range l.Units {
		e := l.at(environment, service)
		services[service] = basis{state{version: e.version, changes: e.changes, running: e.running(), stopped: l.isStopped(environment, service)}, len(e.edits)}
	}
	return services
}
