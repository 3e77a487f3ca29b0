package scenarios

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestLastRunOfASkippedUnitIsItsDeployment(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	lastRun := func(unit string) string {
		w.Do("describe unit " + unit + " -e dev")
		return regexp.MustCompile(`Last run: +\S+`).FindString(w.Stdout)
	}
	w.Do("unit dev/net; unit dev/app net; deploy dev")
	deployed := lastRun("app")
	for _, mode := range []string{"carry", "plan", "carry"} {
		before := lastRun("net")
		w.Do("write modules/net/notes.tf # " + before + "; deploy dev --equal-inputs " + mode + "; stderr 1 Unit did not have to run")
		if got := lastRun("app"); got != deployed || got == "" {
			t.Errorf("%s: want %q, got %q", mode, deployed, got)
		}
	}
	w.Do("release net v2; deploy dev --equal-inputs carry; ran dev/net dev/app")
	if got := lastRun("app"); got <= deployed {
		t.Errorf("want a time after %q, got %q", deployed, got)
	}
}

func TestHistoryCreditsNoCommitOfAPromotionToTheSourceAuthor(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	authors := func(environment string) (names []string) {
		w.Do("history -o json -e " + environment)
		for _, by := range regexp.MustCompile(`"by": (".*")`).FindAllStringSubmatch(w.Stdout, -1) {
			var name string
			w.Check(json.Unmarshal([]byte(by[1]), &name))
			names = append(names, name)
		}
		return names
	}
	w.Do("unit dev/net; unit dev/app net; unit prod/net; unit prod/app net; ship")
	author := authors("dev")[0]
	if got := authors("prod"); len(got) < 2 || slices.Contains(got, author) || !slices.Contains(got, "operator") {
		t.Errorf("want several commits, with the operator and without %q; got %q", author, got)
	}
}
