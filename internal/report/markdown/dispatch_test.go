package markdown

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func pageOffering(r remedy.Remedy) string {
	o := Options{Workflow: Workflow{Generated: true,
		Dispatch: Dispatch{File: "deploy it.yml", Repository: "acme/shop", Branch: "release/main"}}}
	return JobSummary(o, Declined("prod", o, report.Explain("it has failed").Offering(r).Problem(report.Error)))
}

func TestPastedCommandKeepsText(t *testing.T) {
	for _, reason := range []string{"errors", "it's `down`; $(exit 3) \"now\" \\ *", "@file", "```"} {
		page := pageOffering(remedy.Remedy{Operation: remedy.Rollback, Environment: "stage of eu", Services: []string{"shop"}, Revision: "v1", Reason: reason})
		_, command, _ := strings.Cut(page, "\n    gh ")
		command, _, _ = strings.Cut(command, "\n")
		got, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '%s|' "+command).Output()
		want := "workflow|run|deploy it.yml|--repo|acme/shop|--ref|release/main|--raw-field|operation=rollback|--raw-field|environment=stage of eu|" +
			"--raw-field|service=shop|--raw-field|revision=v1|--raw-field|reason=" + reason + "|"
		if err != nil || string(got) != want {
			t.Errorf("got %q and %v, want %q:\n%s", got, err, want, page)
		}
	}
}

func TestNoCommandForTextWithLineBreaks(t *testing.T) {
	page := pageOffering(remedy.Remedy{Operation: remedy.Rollback, Environment: "prod", Revision: "v1", Reason: "a\nb"})
	if strings.Contains(page, "gh workflow") || !strings.Contains(page, "the operation `rollback`") {
		t.Errorf("want only the sentence:\n%s", page)
	}
}

func TestLongListIsNotShortened(t *testing.T) {
	long := remedy.Remedy{Operation: remedy.Promote, Environment: "prod"}
	for i := range 500 {
		long.Covered = append(long.Covered, fmt.Sprint("shop/unit-", i))
	}
	if page := pageOffering(long); !strings.Contains(page, "does not fit") || strings.Contains(page, "shop/unit") {
		t.Errorf("want no part of the list:\n%s", page)
	}
	long.Services = []string{"shop"}
	if page := pageOffering(long); !strings.Contains(page, "`service` set to `shop`") || strings.Contains(page, "shop/unit") {
		t.Errorf("want the service:\n%s", page)
	}
}
