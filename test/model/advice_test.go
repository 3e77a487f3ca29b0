package model

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// promoteByAdvice promotes all services. While some are left out, it selects those that the run advises selecting, as it does for a
// withdrawn release or an unmerged hotfix. A service that waits with one of them needs no advice of its own.
func promoteByAdvice(t *testing.T, promote func(names []string) report.Run) {
	t.Helper()
	selected := map[string]bool{}
	for {
		leftOut := promote(nil).LeftOut
		var names []string
		for _, service := range leftOut {
			if strings.Contains(service.String(), "select the service by name") && !selected[service.Service] {
				t.Log("follow the advice:", service)
				names = append(names, service.Service)
				selected[service.Service] = true
			}
		}
		if names == nil {
			requireSelected(t, leftOut, selected)
			return
		}
		promote(names)
	}
}

// requireSelected fails for a left-out service that was not promoted by name. One that was stays left out while its source is rolled back.
func requireSelected(t *testing.T, leftOut []report.LeftOut, selected map[string]bool) {
	t.Helper()
	for _, service := range leftOut {
		if !selected[service.Service] {
			t.Fatalf("no advice releases the service: %v", service)
		}
	}
}

var refusedService = regexp.MustCompile(`; (\S+) is left out: `)

// withRefusedServices returns the run and the error of a promotion. If no service was ready, it returns the services that the error lists
// as left out instead, so that their advice can be followed in the same way.
func withRefusedServices(j *job) (report.Run, error) {
	run := j.outcome.Run
	if j.err == nil || !strings.HasPrefix(j.err.Error(), "no service is ready to be promoted") {
		return run, j.err
	}
	reasons := refusedService.Split(j.err.Error(), -1)[1:]
	for i, match := range refusedService.FindAllStringSubmatch(j.err.Error(), -1) {
		service := report.LeftOut{Service: match[1], Reason: reasons[i]}
		run.LeftOut, run.Problems = append(run.LeftOut, service), append(run.Problems, service.Problem())
	}
	if run.LeftOut == nil {
		return run, j.err
	}
	return run, nil
}
