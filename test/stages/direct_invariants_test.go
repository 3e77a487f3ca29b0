package stages

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// An observation is one operation on a service of a platform, with the releases before it and the pages of its jobs.
type observation struct {
	*platform
	operation, environment, name string
	before                       map[string]string
	pages                        []reporttest.Page
	// succeeded is that of the last job.
	succeeded bool
}

func (p *platform) observe(operation, environment, name string) *observation {
	return &observation{platform: p, operation: operation, environment: environment, name: name, before: p.releases(environment)}
}

// add reads the page of a job, and reports whether the job has succeeded.
func (o *observation) add(exit int) bool {
	page, err := reporttest.ReadPage(o.Summary())
	o.pages = append(o.pages, page)
	o.succeeded = exit == 0
	o.T.Logf("  %s %s in %s: exit %d, %s", o.operation, o.name, o.environment, exit, page.Headline)
	if *logPages {
		o.T.Log("\n" + page.Text)
	}
	if err != nil {
		o.fail("%v", err)
	}
	if exit > 1 {
		o.fail("the job has refused its inputs")
	}
	return o.succeeded
}

func (o *observation) fail(format string, args ...any) {
	o.T.Helper()
	var texts []string
	for _, page := range o.pages {
		texts = append(texts, page.Text)
	}
	o.T.Fatalf("%s of %s: %s\nbefore: %v\nafter:  %v\n%s", o.operation, o.name, fmt.Sprintf(format, args...),
		o.before, o.releases(o.environment), strings.Join(texts, "\n"))
}

// check checks invariant 22 of docs/spec/invariants.md after the last job.
func (o *observation) check() {
	after := o.releases(o.environment)
	changed := slices.DeleteFunc(slices.Clone(platformUnits), func(unit string) bool { return after[unit] == o.before[unit] })
	if len(changed) > 0 {
		o.T.Logf("    changed %v: %v", changed, after)
		o.effective[o.operation]++
	}
	if o.name == "" {
		o.checkUnselected()
	} else {
		for _, unit := range without(changed, serviceUnits(o.name)) {
			o.checkNamed(unit)
		}
	}
	o.noteTroubles()
	if o.operation == "rollback" {
		o.checkRollback(changed)
		return
	}
	for _, application := range applications {
		o.checkMigration(application)
	}
}

// checkNamed checks that the first page, which the approver reads, names another service's Unit whose release has changed.
func (o *observation) checkNamed(unit string) {
	page := o.pages[0]
	switch o.operation {
	case "hold":
		o.fail("it has changed %s", unit)
	case "promote", "hotfix": // a row would not do, because new values give a Unit one too
		if !regexp.MustCompile("[ `]" + unit + "`? is (promoted|deployed) too, because").MatchString(page.Text) {
			o.fail("the plan does not say that it brings %s", unit)
		}
	default:
		if page.Says[unit] == "" || slices.Contains(page.Units(reporttest.Untouched), unit) {
			o.fail("the page says %q about %s, which has changed", page.Says[unit], unit)
		}
	}
}

// checkMigration checks that the migration has all steps that the new version of an application needs, if it got one.
func (o *observation) checkMigration(application string) {
	version := o.version(o.environment, application)
	if version == strings.Fields(o.before[application])[0] {
		return
	}
	if missing := without(o.needs[version], strings.Split(o.version(o.environment, "migrate"), "+")); len(missing) > 0 {
		o.fail("%s %s has shipped without the steps %v of its migration", application, version, missing)
	}
}

// checkRollback checks that a successful rollback has changed the named service. It leaves the producers of an
// application alone, and warns of the consumers that it restores.
func (o *observation) checkRollback(changed []string) {
	others := without(changed, serviceUnits(o.name))
	if o.succeeded && len(others) == len(changed) {
		o.fail("it has succeeded, and changed only %v", changed)
	}
	if len(others) == 0 {
		return
	}
	onlyCaller := o.gatewayCalls && o.name == "orders" && len(without(others, serviceUnits("gateway"))) == 0
	if !slices.Contains(sharedUnits, o.name) && !onlyCaller {
		o.fail("it has changed %v, which are not its consumers", others)
	}
	if !strings.Contains(o.pages[0].Text, "also restores the Units that depend on") {
		o.fail("it has changed %v without a warning", others)
	}
}
