package report

// A Delivery has the facts about a Unit whose manifests another controller, such as Argo CD, deploys. Publishing them is then the
// deployment, which the Unit's Outcome does not show. It is the zero value for other Units.
type Delivery struct {
	// Observed is set if the Unit's driver has run. It only reads the controller's status, and knows nothing about changed resources.
	Observed bool
	// Published is set if the run has published new manifests, or has left published ones unobserved.
	Published bool
}

// OnlyPublished reports whether the Unit has new manifests, and no driver has checked their delivery.
func (u UnitResult) OnlyPublished() bool {
	isPending := u.Is(Unchanged, Skipped) || u.Outcome == Waiting
	return u.Delivery.Published && isPending && u.State != Wait
}

// MayPublish reports whether a Unit without a driver was planned with old values, so that its manifests may change after all.
func (u UnitResult) MayPublish() bool {
	return u.State == Materialized && u.Is(Unchanged) && u.Approximate()
}

// DescribePublication returns the result of a Unit that was OnlyPublished.
func (u UnitResult) DescribePublication() string {
	if u.State == Ready {
		return "published, but not checked yet"
	}
	return "published"
}
