package stages

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"

	git "github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

var logPages = flag.Bool("pages", false, "log every job summary, comment and issue")

// loggedUnits are the Units of all projects that log the versions that they deploy.
var loggedUnits = []string{"orders/app", "billing/app", "web/app", "shop/app", "api", "db", "cache", "smoke", "blog/app", "store"}

// The last entry in the log of a Unit is one of these if it runs no release.
const (
	destroyed = "gone"
	tampered  = "tampered"
)

func serviceOf(unit string) string {
	service, _, _ := strings.Cut(unit, "/")
	return service
}

// deployments counts the entries in the log of each Unit that has one.
func (w *world) deployments(environment string) map[string]int {
	counts := map[string]int{}
	for _, unit := range loggedUnits {
		if n := len(w.deployed(environment, serviceOf(unit))); n > 0 {
			counts[unit] = n
		}
	}
	return counts
}

// changedSince returns the Units that were deployed or destroyed since an earlier call of deployments.
func (w *world) changedSince(environment string, before map[string]int) []string {
	now := w.deployments(environment)
	return slices.DeleteFunc(slices.Clone(loggedUnits), func(unit string) bool { return now[unit] == before[unit] })
}

// checkReports checks invariant 19 of docs/spec/invariants.md after a job.
func (w *world) checkReports(environment string, before map[string]int, succeeded bool) {
	if environment == "route" && succeeded && w.read("output") == "" { // it has only checked the form of a promotion
		return
	}
	w.page = w.readPage(w.read("summary"))
	if (w.page.Succeeded() && !succeeded) || (w.page.Failed() && succeeded) {
		w.falsehood(w.page, "the headline contradicts the exit code")
	}
	if len(w.deployments(environment)) == 0 {
		return
	}
	w.checkUnits(w.page, environment, w.changedSince(environment, before))
	w.checkWaitingOutput()
	// Each of these costs a process, so the long level leaves ordinary deployments to package model.
	ordinary := strings.HasPrefix(w.page.Headline, "✅ Deployment") || len(w.page.Units(reporttest.Applied+"|failed|deleted")) == 0
	if hosttest.Sized(w.t, !ordinary, !ordinary, true) {
		w.checkStatus(environment)
		w.checkHistory(environment)
	}
}

func (w *world) readPage(text string) reporttest.Page {
	if *logPages {
		w.t.Log("\n" + text)
	}
	page, err := reporttest.ReadPage(text)
	if w.hasWorkflow() {
		err = errors.Join(err, reporttest.CheckRemedies(text))
	}
	if err != nil {
		w.falsehood(page, "%v", err)
	}
	return page
}

// hasWorkflow reports whether the jobs find the file of the generated workflow. Otherwise their pages advise commands.
func (w *world) hasWorkflow() bool { return slices.Contains(w.env, "GITHUB_WORKSPACE="+w.clone) }

func (w *world) falsehood(page reporttest.Page, format string, args ...any) {
	w.t.Helper()
	w.t.Errorf("false report: %s:\n%s", fmt.Sprintf(format, args...), page.Text)
}

// checkUnits compares the statement about each Unit with its log. changed are the Units that the job has changed.
func (w *world) checkUnits(page reporttest.Page, environment string, changed []string) {
	for unit := range w.deployments(environment) {
		says := func(pattern string) bool { return slices.Contains(page.Units(pattern), unit) }
		live := w.live(environment, serviceOf(unit))
		switch {
		case says(reporttest.Applied+"|deleted") != slices.Contains(changed, unit):
			w.falsehood(page, "%s %q, and the job changed %v", unit, page.Says[unit], changed)
		case says("deleted") && live != destroyed,
			says("stays? deployed") && live == destroyed,
			says("differs from Git") && live != tampered,
			says("matches (Git|its release)") && (live == tampered || w.isBroken(environment, unit)),
			says(reporttest.Applied+"|is unchanged|matches (Git|its release)") && !w.runsDesired(environment, unit):
			w.falsehood(page, "%s %q, but it runs %s", unit, page.Says[unit], live)
		}
	}
}

var waitingOutput = regexp.MustCompile(`(?m)^waiting-units=.*`)

// checkWaitingOutput checks that the step's outputs describe its end too. The runner keeps the last value of an output.
func (w *world) checkWaitingOutput() {
	waiting := last(waitingOutput.FindAllString(w.read("output"), -1))
	if w.page.Succeeded() && !strings.HasPrefix(w.page.Headline, "✅ Plan") && waiting != "waiting-units=[]" {
		w.falsehood(w.page, "the step has the output %s", waiting)
	}
}

func (w *world) isBroken(environment, unit string) bool {
	return w.read(environment+"."+serviceOf(unit)+".broken") != ""
}

var (
	versionInput   = regexp.MustCompile(`VERSION: (\S+)`)
	sourceRevision = regexp.MustCompile(`(?m)^    revision: '?(\w{40})`)
)

// versionAt returns the version that a desired commit gives a Unit, or destroyed if it has none.
func (w *world) versionAt(desired, unit string) string {
	document := w.fileAt(desired, "units/"+unit+".yaml")
	if document == "" {
		return destroyed
	}
	if input := versionInput.FindStringSubmatch(document); input != nil {
		return input[1]
	}
	return strings.TrimSpace(w.fileAt(sourceRevision.FindStringSubmatch(document)[1], serviceOf(unit)+"/version"))
}

// fileAt returns a file of a commit of the remote, or "" if it has none.
func (w *world) fileAt(revision, path string) string {
	repository, err := git.PlainOpen(w.remote)
	w.check(err)
	id, err := repository.ResolveRevision(plumbing.Revision(revision))
	w.check(err)
	commit, err := repository.CommitObject(*id)
	w.check(err)
	file, err := commit.File(path)
	if errors.Is(err, object.ErrFileNotFound) {
		return ""
	}
	w.check(err)
	text, err := file.Contents()
	w.check(err)
	return text
}

// lastRelease returns the last version that a job gave a Unit. Only a drift check can know of a later manual change.
func (w *world) lastRelease(environment, unit string) string {
	return last(without(w.deployed(environment, serviceOf(unit)), []string{tampered}))
}

func (w *world) runsDesired(environment, unit string) bool {
	return w.lastRelease(environment, unit) == w.versionAt("gitopsctr/desired/"+environment, unit)
}

// checkStatus checks that each clean Unit runs its desired version.
func (w *world) checkStatus(environment string) {
	var status struct {
		Units []struct{ Unit, State string }
	}
	if err := json.Unmarshal([]byte(w.cli("status", "-e", environment, "-o", "json")), &status); err != nil {
		w.t.Fatal(err)
	}
	for _, u := range status.Units {
		if u.State == "CLEAN" && slices.Contains(loggedUnits, u.Unit) && !w.runsDesired(environment, u.Unit) {
			w.t.Errorf("false report: %s is clean in %s, but runs %s", u.Unit, environment, w.lastRelease(environment, u.Unit))
		}
	}
}

// checkHistory checks for the Units that the job has worked on that each live release runs, and that each deployed one has run.
func (w *world) checkHistory(environment string) {
	for _, unit := range w.page.Units(reporttest.Applied + "|deleted|" + reporttest.Unfinished) {
		if !slices.Contains(loggedUnits, unit) {
			continue
		}
		text := w.cli("history", "-e", environment, "--stack", serviceOf(unit), "--limit", "2")
		for _, row := range passedRelease.FindAllStringSubmatch(text, -1) {
			version := w.versionAt(row[1], unit)
			if strings.Contains(row[0], "deletion of") {
				version = destroyed
			}
			hasRun := slices.Contains(w.deployed(environment, serviceOf(unit)), version)
			if !hasRun || (row[2] == "live" && version != w.lastRelease(environment, unit)) {
				w.t.Errorf("false report: %s has run %v in %s, but its history is:\n%s", unit, w.deployed(environment, serviceOf(unit)), environment, text)
			}
		}
	}
}

var passedRelease = regexp.MustCompile(`(?m)^(\w{12}) .*  (live|deployed)  .*`)
