package drivertest

import (
	"cmp"
	"context"
	"io/fs"
	"reflect"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Unit returns u with the empty implementation of each service that it lacks.
func Unit(u driver.Unit) driver.Unit {
	return driver.NewUnit(u.Facts, u.Access, cmp.Or(u.Sops, driver.NoDecrypter), cmp.Or(u.Source, driver.NoSource),
		cmp.Or(u.History, driver.NoHistory), cmp.Or(u.Neighborhood, driver.NoNeighborhood), cmp.Or(u.Guards, driver.NoGuards),
		cmp.Or(u.Reviewer, driver.NoReviewer), cmp.Or(u.Versions, driver.NoVersions), cmp.Or(u.Journal, driver.NoJournal),
		cmp.Or(u.Scheduler, driver.NoScheduler))
}

// Stubs replace the methods of the same names in a Unit's services. With DeployedSpec or WithDeployed the Unit has a Receipt, and with
// HasPrecedent its call is a release.
type Stubs struct {
	Commit         func() (fs.FS, error)
	ExternalInputs func(ctx context.Context) (string, error)
	LinkTargets    func(ctx context.Context) (string, error)
	UntaggedInputs func(ctx context.Context, revision string) (string, error)
	Mentions       func(variables []string) (map[string]string, error)
	HasCopiedFiles func() bool

	DeployedSpec     func(ctx context.Context) *document.Node
	SameInputs       func(ctx context.Context) bool
	WithDeployed     func(ctx context.Context, call func(driver.Unit) error) error
	EarlierArtifacts func(ctx context.Context) map[string]*document.Node
	HasPrecedent     func(ctx context.Context, matches driver.UnitMatcher) (bool, error)
	MovedFrom        func(ctx context.Context) string
	UncountedRuns    func() []driver.EarlierRun
	HasRecorded      func(match func(*document.Node) bool) bool
	Payloads         func(ctx context.Context) []driver.PublishedPayload
	SameAt           func(ctx context.Context, revision string) (bool, error)

	Ownership       func(ctx context.Context) (driver.Ownership, error)
	Unpublished     func() []driver.Neighbor
	Earlier         func() []driver.Neighbor
	SecretsOfOthers func() []string
	Neighbors       func() []driver.Neighbor

	Claim func(c driver.Claim) error

	ReviewLosses func(ctx context.Context, losses driver.Losses, plan driver.Plan) error

	Pins   func() (driver.Pins, error)
	Accept func(r driver.Resolved) error
}

// Wire gives a Unit the stubs that are set. It keeps all other methods, and does not change earlier copies of the Unit.
func Wire(u *driver.Unit, s Stubs) {
	*u = Unit(*u)
	u.Source, u.History, u.Neighborhood = source{u.Source, s}, history{u.History, s}, neighborhood{u.Neighborhood, s}
	if s.Claim != nil {
		u.Guards = guards{u.Guards, s}
	}
	if s.ReviewLosses != nil {
		u.Reviewer = reviewer{u.Reviewer, s}
	}
	if s.Pins != nil || s.Accept != nil {
		u.Versions = versions{u.Versions, s}
	}
}

// stubOr returns a stub, or the method that it replaces if it is nil.
func stubOr[F any](stub, method F) F {
	if reflect.ValueOf(stub).IsNil() {
		return method
	}
	return stub
}

type source struct {
	driver.Source
	stubs Stubs
}

func (s source) Commit() (fs.FS, error) {
	return stubOr(s.stubs.Commit, s.Source.Commit)()
}

func (s source) ExternalInputs(ctx context.Context) (string, error) {
	return stubOr(s.stubs.ExternalInputs, s.Source.ExternalInputs)(ctx)
}

func (s source) LinkTargets(ctx context.Context) (string, error) {
	return stubOr(s.stubs.LinkTargets, s.Source.LinkTargets)(ctx)
}

func (s source) UntaggedInputs(ctx context.Context, revision string) (string, error) {
	return stubOr(s.stubs.UntaggedInputs, s.Source.UntaggedInputs)(ctx, revision)
}

func (s source) Mentions(variables []string) (map[string]string, error) {
	return stubOr(s.stubs.Mentions, s.Source.Mentions)(variables)
}

func (s source) HasCopiedFiles() bool {
	return stubOr(s.stubs.HasCopiedFiles, s.Source.HasCopiedFiles)()
}

type history struct {
	driver.History
	stubs Stubs
}

func (h history) DeployedSpec(ctx context.Context) *document.Node {
	return stubOr(h.stubs.DeployedSpec, h.History.DeployedSpec)(ctx)
}

func (h history) SameInputs(ctx context.Context) bool {
	return stubOr(h.stubs.SameInputs, h.History.SameInputs)(ctx)
}

func (h history) WithDeployed(ctx context.Context, call func(driver.Unit) error) error {
	return stubOr(h.stubs.WithDeployed, h.History.WithDeployed)(ctx, call)
}

func (h history) EarlierArtifacts(ctx context.Context) map[string]*document.Node {
	return stubOr(h.stubs.EarlierArtifacts, h.History.EarlierArtifacts)(ctx)
}

func (h history) HasPrecedent(ctx context.Context, matches driver.UnitMatcher) (bool, error) {
	return stubOr(h.stubs.HasPrecedent, h.History.HasPrecedent)(ctx, matches)
}

func (h history) MovedFrom(ctx context.Context) string {
	return stubOr(h.stubs.MovedFrom, h.History.MovedFrom)(ctx)
}

func (h history) UncountedRuns() []driver.EarlierRun {
	return stubOr(h.stubs.UncountedRuns, h.History.UncountedRuns)()
}

func (h history) HasRecorded(match func(*document.Node) bool) bool {
	return stubOr(h.stubs.HasRecorded, h.History.HasRecorded)(match)
}

func (h history) Payloads(ctx context.Context) []driver.PublishedPayload {
	return stubOr(h.stubs.Payloads, h.History.Payloads)(ctx)
}

func (h history) SameAt(ctx context.Context, revision string) (bool, error) {
	return stubOr(h.stubs.SameAt, h.History.SameAt)(ctx, revision)
}

func (h history) HasReceipt() bool {
	return h.stubs.DeployedSpec != nil || h.stubs.WithDeployed != nil || h.History.HasReceipt()
}

func (h history) IsRelease() bool { return h.stubs.HasPrecedent != nil || h.History.IsRelease() }

type neighborhood struct {
	driver.Neighborhood
	stubs Stubs
}

func (n neighborhood) Ownership(ctx context.Context) (driver.Ownership, error) {
	return stubOr(n.stubs.Ownership, n.Neighborhood.Ownership)(ctx)
}

func (n neighborhood) Unpublished() []driver.Neighbor {
	return stubOr(n.stubs.Unpublished, n.Neighborhood.Unpublished)()
}

func (n neighborhood) Earlier() []driver.Neighbor {
	return stubOr(n.stubs.Earlier, n.Neighborhood.Earlier)()
}

func (n neighborhood) SecretsOfOthers() []string {
	return stubOr(n.stubs.SecretsOfOthers, n.Neighborhood.SecretsOfOthers)()
}

func (n neighborhood) Neighbors() ([]driver.Neighbor, bool) {
	if n.stubs.Neighbors == nil {
		return n.Neighborhood.Neighbors()
	}
	return n.stubs.Neighbors(), true
}

type guards struct {
	driver.Guards
	stubs Stubs
}

func (g guards) Claim(c driver.Claim) error {
	return g.stubs.Claim(c)
}

type reviewer struct {
	driver.Reviewer
	stubs Stubs
}

func (r reviewer) ReviewLosses(ctx context.Context, losses driver.Losses, plan driver.Plan) error {
	return r.stubs.ReviewLosses(ctx, losses, plan)
}

type versions struct {
	driver.VersionKeeper
	stubs Stubs
}

func (v versions) Pins() (driver.Pins, error) {
	return stubOr(v.stubs.Pins, v.VersionKeeper.Pins)()
}

func (v versions) Accept(r driver.Resolved) error {
	return stubOr(v.stubs.Accept, v.VersionKeeper.Accept)(r)
}

// NoLosses completes a driver.Reviewer whose test needs only Review.
type NoLosses struct{}

// ReviewLosses implements driver.Reviewer.
func (NoLosses) ReviewLosses(context.Context, driver.Losses, driver.Plan) error { return nil }
