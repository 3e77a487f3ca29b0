package workflowfile

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"
)

// withConcurrency replaces the generated concurrency of some jobs. In value, NAME is the part of the job's ID after "deploy-".
func withConcurrency(workflow, value string, ids ...string) string {
	for _, id := range ids {
		generated := regexp.MustCompile(`(?s)(\n  ` + id + `:\n.*?\n    concurrency: )[^\n]*`)
		workflow = generated.ReplaceAllString(workflow, "${1}"+strings.NewReplacer("NAME", strings.TrimPrefix(id, "deploy-"), "$", "$$").Replace(value))
	}
	return workflow
}

func TestUpdateKeepsAQueue(t *testing.T) {
	t.Parallel()
	const queue = "{group: gitopsctr-NAME, queue: max}"
	for _, c := range []struct{ name, before, edited, value, after, job, want string }{
		{"in its job", "dev", "deploy-dev", queue, "dev prod", "deploy-dev", "{group: gitopsctr-dev, queue: max}"},
		{"a new job gets its own", "dev", "deploy-dev", queue, "dev prod", "deploy-prod", "{group: gitopsctr-prod, queue: max}"},
		{"so does a second region", "eu", "deploy-eu", queue, "eu,us", "stage-1", "{group: 'gitopsctr-${{ matrix.environment }}', queue: max}"},
		{"the last region", "eu,us", "stage-1", "{group: 'x-${{ matrix.environment }}', queue: max}", "us", "deploy-us", "{group: 'x-us', queue: max}"},
		{"a shared group", "dev", "deploy-dev", "{group: devops, queue: max}", "dev prod", "deploy-prod", "{group: devops, queue: max}"},
		{"in the job check", "dev", "check", queue, "dev prod", "check", "{group: gitopsctr-check, queue: max}"},
		{"no other group", "dev", "deploy-dev", "{group: mine, cancel-in-progress: true}", "dev", "deploy-dev", "gitopsctr-dev${{"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			fresh, _ := updated(t, stagedWorkflow(c.before), "")
			after := stagedWorkflow(c.after)
			after.Promoted = among([]string{"prod"}, after.environments())
			text, _ := updated(t, after, withConcurrency(fresh, c.value, c.edited))
			wantInJob(t, text, c.job, "concurrency: "+c.want)
			wantInJob(t, text, promotionJob, "-concurrency")
		})
	}
}

func TestNoWarningAboutAQueueThatKeepsAllRuns(t *testing.T) {
	t.Parallel()
	w := stagedWorkflow("dev prod")
	fresh, _ := updated(t, w, "")
	for ids, want := range map[string]int{"deploy-dev": 1, "deploy-dev deploy-prod": 0} {
		file := withConcurrency(fresh, "{group: NAME, queue: max}", strings.Fields(ids)...)
		if got := w.WithVariantOf([]byte(file)).Warnings(); len(got) != want {
			t.Errorf("with a queue in %s: want %d warnings, got %q", ids, want, got)
		}
	}
}

func TestUpdateNamesTheReadersOfARenamedPlan(t *testing.T) {
	t.Parallel()
	download := func(id, with string) string {
		return teamJob(id, "steps: [{uses: actions/download-artifact@v8, with: {"+with+"}}, {run: cat gitopsctr-promotion.json}]")
	}
	jobs := download("ticket", "name: gitopsctr-promotion") + download("audit", "name: gitopsctr-promotion-eu") +
		download("any", "pattern: gitopsctr-promotion*") + teamJob("script", "steps: [{run: gh run download -n gitopsctr-promotion}]")
	for _, c := range []struct{ before, after, want string }{
		{"dev eu", "dev eu,us", "is now the artifact gitopsctr-promotion-ENVIRONMENT; correct its name in ticket and script"},
		{"dev eu,us", "dev eu", "is now the artifact gitopsctr-promotion; correct its name in audit"},
		{"dev eu", "dev qa eu", ""},
		{"dev eu,us", "dev ap,eu,us", ""},
	} {
		before, after := stagedWorkflow(c.before), stagedWorkflow(c.after)
		before.Promoted, after.Promoted = []string{"eu"}, []string{"eu"}
		existing, _ := updated(t, before, "")
		_, warnings := updated(t, after, existing+jobs)
		if got := regexp.MustCompile(`is now the artifact.*`).FindString(warnings); got != c.want {
			t.Errorf("from %q to %q: want %q, got %q", c.before, c.after, c.want, got)
		}
	}
}

func TestUpdateKeepsLineEndings(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, stagedWorkflow("dev"), "")
	pinned := strings.NewReplacer("checkout@v7", "checkout@0123abc # v7.0.1", "gitopsctr@v1", "gitopsctr@4567def # v1.2.3").Replace(fresh)
	want, _ := updated(t, stagedWorkflow("dev prod"), pinned)
	got, _ := updated(t, stagedWorkflow("dev prod"), strings.ReplaceAll(pinned, "\n", "\r\n"))
	if diff := cmp.Diff(strings.ReplaceAll(want, "\n", "\r\n"), got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A file with aliases must get the same values as one that spells them out, and keep each alias whose value stays.
func TestUpdateKeepsAliases(t *testing.T) {
	t.Parallel()
	const (
		checkout = "- name: Check out the repository\n        uses: actions/checkout@v7\n        with:\n          persist-credentials: false\n"
		runner   = "runs-on: ubuntu-latest\n"
	)
	for name, c := range map[string]struct {
		// The first occurrence of text becomes anchored, and the others alias. plain is their value without an anchor.
		text, anchored, alias, plain string
	}{
		"a checkout":          {checkout, "- &a {uses: actions/checkout@0123abc, with: {lfs: true}}\n", "- *a\n", "- {uses: actions/checkout@0123abc, with: {lfs: true}}\n"},
		"an unchanged one":    {checkout, strings.Replace(checkout, "- ", "- &a\n        ", 1), "- *a\n", checkout},
		"a runner":            {runner, "runs-on: &a [self-hosted, big]\n", "runs-on: *a\n", "runs-on: [self-hosted, big]\n"},
		"the default runner":  {runner, "runs-on: &a ubuntu-latest\n", "runs-on: *a\n", runner},
		"the pin of a step":   {"uses: actions/checkout@v7\n", "uses: &a actions/checkout@0123abc\n", "uses: *a\n", "uses: actions/checkout@0123abc\n"},
		"that of this Action": {"uses: gitopsctr/gitopsctr@v1\n", "uses: &a acme/gitopsctr@0123abc\n", "uses: *a\n", "uses: acme/gitopsctr@0123abc\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fresh, _ := updated(t, stagedWorkflow("dev eu"), "")
			aliased := strings.Replace(strings.ReplaceAll(fresh, c.text, c.alias), c.alias, c.anchored, 1)
			after := stagedWorkflow("dev qa eu,us")
			after.Promoted = []string{"eu", "us"}

			got, _ := updated(t, after, aliased)

			want, _ := updated(t, after, strings.ReplaceAll(fresh, c.text, c.plain))
			if diff := cmp.Diff(valuesOf(t, want), valuesOf(t, got)); diff != "" {
				t.Errorf("(-without aliases +with them):\n%s", diff)
			}
			if anchors, aliases := strings.Count(got, "&a"), strings.Count(got, "*a"); anchors != 1 || aliases < strings.Count(aliased, "*a") {
				t.Errorf("want one anchor and all its aliases, got %d and %d:\n%s", anchors, aliases, got)
			}
		})
	}
}

// An update puts the team's jobs last.
func TestUpdateMovesAnAnchorBeforeItsAliases(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, stagedWorkflow("dev"), "")
	existing := edit(t, strings.ReplaceAll(fresh, "ubuntu-latest", "*runner"), "\njobs:\n", "\njobs:\n  test: {runs-on: &runner big}\n")
	text, _ := updated(t, stagedWorkflow("dev prod"), existing)
	wantInJob(t, text, checkJob, "runs-on: &runner big")
	if strings.Count(text, "big") != 1 {
		t.Errorf("want the runner named once:\n%s", text)
	}
}

func TestUpdateOnGiteaAddsNoAliasAcrossJobs(t *testing.T) {
	t.Parallel()
	before, after := stagedWorkflow("dev"), stagedWorkflow("dev prod")
	before.Gitea, after.Gitea = true, true
	fresh, _ := updated(t, before, "")
	text, _ := updated(t, after, editJob(t, fresh, "deploy-dev", "    steps:\n", "    steps:\n      - &login {run: login}\n      - *login\n"))
	wantInJob(t, text, "deploy-prod", "&login", "*login")
}

func valuesOf(t *testing.T, text string) (values any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &values); err != nil {
		t.Fatal(err)
	}
	return values
}

func TestUpdateRefusesANewerLayout(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, stagedWorkflow("dev"), "")
	comment := regexp.MustCompile(`# Layout \d+.*\n`).FindString(fresh)
	for name, existing := range map[string]string{
		"this layout":              fresh,
		"no number":                edit(t, fresh, comment, ""),
		"below a comment of yours": "# Copyright\n" + fresh,
	} {
		if text, _ := updated(t, stagedWorkflow("dev prod"), existing); comment == "" || strings.Count(text, comment) != 1 {
			t.Errorf("%s: want the number once:\n%s", name, text)
		}
		if text, _ := updated(t, stagedWorkflow("dev"), existing); text != existing {
			t.Errorf("%s: want the file to be up to date:\n%s", name, text)
		}
	}
	for _, ending := range []string{"\n", "\r\n"} {
		newer := strings.ReplaceAll(edit(t, fresh, comment, "# Layout 1000. Other words.\n"), "\n", ending)
		if _, _, err := stagedWorkflow("dev").Update([]byte(newer)); err == nil || !strings.Contains(err.Error(), "layout 1000") {
			t.Errorf("want a refusal that names the layout, got %v", err)
		}
	}
}
