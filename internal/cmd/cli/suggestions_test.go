package cli

import (
	"strings"
	"testing"
)

func TestUsageErrorsSuggest(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"unhold -e prod":            `did you mean "lift-hold"?`,
		"drift":                     `did you mean "verify"?`,
		"help drift":                `did you mean "verify"?`,
		"hol":                       `did you mean "hold"?`,
		"create deploy":             "; it has environment, ",
		"converge --env dev":        `did you mean "--environment"?`,
		"promote --env prod":        `did you mean "--to-environment"?`,
		"promote --from dev":        `did you mean "--from-environment"?`,
		"converge --auto-approve":   `did you mean "--yes"?`,
		"converge -auto-approve":    `unknown flag: -auto-approve; did you mean "--yes"?`,
		"apply -auto-approve":       "converge also deploys it",
		"plan -target=aws_vpc.a":    "did you mean \"--unit\"?\n--unit selects a whole Unit",
		"converge -target app":      `unknown flag: -target; did you mean "--unit"?`,
		"converge -dry-run":         `unknown flag: -dry-run; did you mean "--dry-run"?`,
		"plan -var size=2":          "unknown flag: -var\nset the variable in terraform.variables",
		"plan --var size=2":         "unknown flag: --var\nset the variable in terraform.variables",
		"converge -var-file=a.vars": "unknown flag: -var-file\nlist the file in terraform.varFiles",
		"plan -out=tfplan":          "unknown flag: -out; did you mean \"--out\"?\n",
		"converge -out=tfplan":      "unknown flag: -out\nplan --out FILE saves",
		"converge -replace=a.b":     "unknown flag: -replace\nto replace a resource: gitopsctr reconcile",
		"reconcile -replace=a.b":    `unknown flag: -replace; did you mean "--replace"?`,
		"converge -environment dev": `unknown flag: -environment; did you mean "--environment"?`,
		"exec --nope a -- -var x":   "unknown flag: --nope",
		"converge -yx":              "unknown flag: -x\n",
		"output -raw url":           "gitopsctr get receipt UNIT -o jsonpath=",
		"converge --allow":          "unknown flag: --allow\n",
		"reconcile --force":         `did you mean "--reapply"?`,
		"plan --force":              "unknown flag: --force\nsee ",
		"converge dev":              "use --environment dev\n",
		"converge -e dev app":       "use --unit app\n",
		"promote dev prod":          "use --to-environment NAME\n",
		"version dev":               "takes no argument, got \"dev\"\n",
	} {
		var out strings.Builder
		code := Run(t.Context(), &IO{Out: &out, Err: &out}, strings.Fields(args), nil, nil)
		if code != ExitUsage || !strings.Contains(out.String(), want) {
			t.Errorf("%s: want a usage error with %q, got exit code %d and:\n%s", args, want, code, &out)
		}
	}
}

func TestSynonymsLeadToCommands(t *testing.T) {
	t.Parallel()
	root := rootCommand()
	for _, synonym := range commandSynonyms {
		if _, _, err := root.Find([]string{synonym.command}); err != nil {
			t.Error(err)
		}
	}
}
