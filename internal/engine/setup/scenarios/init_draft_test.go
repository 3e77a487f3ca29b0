package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	initShop    = "init --name shop"
	emptyRepo   = "remove project dev prod; write .github/CODEOWNERS * @acme; "
	production  = "deployment/environments/production/environment.yaml"
	newWorkflow = ".github/workflows/gitopsctr.yml"
	dockerfile  = "write shop/Dockerfile FROM scratch; "
)

func overlays(environments ...string) string {
	steps := `write k8s/base/kustomization.yaml resources: [pod.yaml]; write k8s/base/pod.yaml ` +
		`{apiVersion: v1, kind: Pod, metadata: {name: shop}, spec: {containers: [{name: shop, image: shop}]}}; `
	for _, name := range environments {
		steps += "write k8s/" + name + "/kustomization.yaml {namespace: " + name + ", resources: [../base]}; "
	}
	return steps
}

func roots(dirs ...string) (steps string) {
	for _, dir := range dirs {
		steps += "write " + dir + `/main.tf terraform {\n  backend "local" { path = "/state/` + dir + `" }\n}; `
	}
	return steps
}

// advised returns the command of the last run that ends with a flag, with values for its placeholders.
func advised(w *enginetest.World, flag string) string {
	match := regexp.MustCompile(`(?m)gitopsctr (init .*` + flag + ` \S+)$`).FindStringSubmatch(w.Stderr)
	if match == nil {
		w.T.Fatalf("want a command that ends with %s in:\n%s", flag, w.Stderr)
	}
	return strings.NewReplacer("REGISTRY", "r.test", "CONTEXT", "{environment}", "'", "").Replace(match[1])
}

func TestAdvisedInitGivesTheResultOfAFirstOne(t *testing.T) {
	enginetest.OnlyGit(t)
	start := enginetest.New(t)
	for name, test := range map[string]struct {
		files string
		// answer has the flags that a note advises. follow has the last flag of each advised command that is run. says is in the output of the last.
		answer string
		follow []string
		says   string
	}{
		"overlays": {files: overlays("staging", "production"), follow: []string{"--kube-context"},
			says: "every merge to main deploys staging and production"},
		"overlays without production": {files: overlays("dev", "staging"), answer: " --environments dev,staging", follow: []string{"--kube-context"},
			says: "deploys dev and staging"},
		"var files": {files: roots("db") + `write db/variables.tf variable "size" {}; write db/dev.tfvars size = 1; write a.in size = 2; write b.in size = 3; `,
			answer: " --var-file db:../a.in --var-file db:../b.in", says: "deploys dev"},
		"overlays beside a root": {files: roots("network") + overlays("staging", "production"), follow: []string{"--kube-context"},
			says: "deploys staging and production"},
		"a promotion of roots": {files: roots("dev/app", "prod/app", "global/dns"), follow: []string{"--promote-from"},
			says: "deploys global and dev; prod deploys only promotions"},
		"promotions of images": {files: dockerfile + overlays("dev", "staging", "production"), follow: []string{"--kube-context", "--promote-from", "--promote-from"},
			says: "deploys dev; staging and production deploy only promotions"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(emptyRepo + test.files + "push")
			direct := w.Fork(t)
			command := initShop + test.answer
			if test.answer != "" {
				w.Do(initShop)
			}
			w.Do(command)
			for _, flag := range test.follow {
				command = advised(w, flag)
				w.Do(command)
			}
			if !strings.Contains(strings.Join(strings.Fields(w.Stderr), " "), test.says) {
				t.Errorf("want %q in:\n%s", test.says, w.Stderr)
			}
			direct.Do(command)
			if diff := cmp.Diff(worktreeFiles(direct), worktreeFiles(w)); diff != "" {
				t.Errorf("%s (-first +advised):\n%s", command, diff)
			}
			w.Do("validate; create workflow")
		})
	}
}

func TestSecondInitKeepsTheWorkOfTheUser(t *testing.T) {
	const (
		second  = initShop + " --kube-context {environment}"
		staging = "stdout environments/staging/units/"
	)
	enginetest.Table{
		Worktree: true,
		Steps:    worktreeSteps,
		Given:    emptyRepo + overlays("staging", "production") + "push",
		Rows: []enginetest.Row{{
			Name:     "an edited workflow",
			Given:    initShop + "; replace " + newWorkflow + " ubuntu-latest big",
			Succeeds: second,
			Says:     "add the new environments to this workflow with gitopsctr create workflow --force",
			Then:     staging + "; cat " + newWorkflow + "; stdout runs-on: big",
		}, {
			Name:     "an edited workflow and a new root",
			Given:    second + "; replace " + newWorkflow + " ubuntu-latest big; " + roots("staging/db") + "commit",
			Succeeds: second,
			Says:     "update this workflow for the new Units",
			Then:     "cat " + newWorkflow + "; stdout runs-on: big",
		}, {
			Name:     "an edited Environment",
			Given:    initShop + "; replace " + production + " deletions require",
			Succeeds: second,
			Says:     "k8s/staging: is named after none of the environments",
			Then:     "cat " + production + "; stdout reviewedPlan: require",
		}, {
			Name:     "an edited promotion target",
			Given:    second + "; replace " + production + " deletions require",
			Succeeds: second + " --promote-from production=staging",
			Says:     "--promote-from does not change an existing Environment",
			Then:     "cat " + production + "; stdout reviewedPlan: require",
		}, {
			Name:     "a document of the user",
			Given:    initShop + "; create environment qa",
			Succeeds: second,
			Then:     "omits REMOVE; omits --promote-from; stderr deploys qa and production; cat deployment/environments/qa/environment.yaml",
		}, {
			Name:     "a committed Environment",
			Given:    initShop + "; copy " + production + " " + production + "; commit",
			Succeeds: second,
			Says:     "k8s/staging: is named after none of the environments",
		}, {
			Name:     "a dry run",
			Given:    initShop,
			Succeeds: second + " --dry-run",
			Then:     staging + "; cat " + newWorkflow + "; omits staging",
		}},
	}.Run(t)
}
