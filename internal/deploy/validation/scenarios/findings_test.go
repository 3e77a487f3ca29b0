package scenarios

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const infrastructureDocument = `apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: infrastructure}
spec:
  source: {path: infrastructure, inputs: ["**/*.tf"]}
  terraform:
    backend: {path: /state/dev/infrastructure}
    variables: {environment: dev}
    observeOutputs: [api_url]
`

const appDocument = `apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: app}
spec:
  source: {path: app, inputs: ["**/*.tf"]}
  terraform:
    backend: {path: /state/dev/app}
    variables:
      api_url:
        fromReceipt: {unit: infrastructure, pointer: /outputs/api_url}
    observeOutputs: []
`

const localBackend = "terraform {\n  backend \"local\" {}\n}\n"

// Each mistake is reported once, with its position and the probable intention.
func TestTextOfFindings(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("remove prod")
	start.Write("deployment/environments/dev/units/infrastructure.yaml", infrastructureDocument)
	start.Write("deployment/environments/dev/units/app.yaml", appDocument)
	start.Write("infrastructure/main.tf", localBackend+"variable \"environment\" { type = string }\noutput \"api_url\" { value = 1 }\n")
	start.Write("app/main.tf", localBackend+"variable \"api_url\" { type = string }\n")
	for _, tt := range []struct{ name, steps, want string }{
		{"valid documents", "validate", ""},
		{"a broken document that has consumers", "replace dev/infrastructure source: sourc:; ! validate", `
    INVALID  deployment/environments/dev/units/infrastructure.yaml:5:3: /spec: missing field "source"
             add it: a mapping
    INVALID  deployment/environments/dev/units/infrastructure.yaml:5:3: /spec/sourc: unknown field "sourc"
             did you mean "source"?`},
		{"a misspelt reference", "replace dev/app fromReceipt fromReciept; ! validate", `
    INVALID  deployment/environments/dev/units/app.yaml:10:9: /spec/terraform/variables/api_url/fromReciept: unknown reference "fromReciept"
             did you mean "fromReceipt"?`},
		{"a document beside the Environment", "copy dev/app deployment/environments/dev/other.yaml; validate", `
    WARN     deployment/environments/dev/other.yaml:1:1: looks like a document of kind Terraform, and is not read here
             move it to deployment/environments/dev/units/, with a name that ends in .yaml, .yml or .json`},
		{"a directory of another name", "copy dev/app deployment/environments/dev/unit/app.yaml; validate", `
    WARN     deployment/environments/dev/unit/app.yaml:1:1: looks like a document of kind Terraform, and is not read here
             move it to deployment/environments/dev/units/, with a name that ends in .yaml, .yml or .json`},
		{"another suffix", "copy dev/app deployment/environments/dev/units/app.txt; validate", `
    WARN     deployment/environments/dev/units: not read, since the name of a document ends in .yaml, .yml or .json: "app.txt"`},
		{"a wrong environmentsPath", "replace project effectLease: environmentsPath: deploy, effectLease:; validate", `
    WARN     gitopsctr.yaml:4:8: /spec/environmentsPath: there is no environment in deploy
             there is one in deployment/environments: correct the path, or move it`},
		{"an unknown anchor", "replace dev/app {path: *app #; ! validate", `
    INVALID  deployment/environments/dev/units/app.yaml:5:11: not valid YAML: no anchor &app is defined before *app
             define it above, or quote the value if it is a string`},
		{"a name that differs from the file's", "replace dev/app app} apple}; ! validate", `
    INVALID  deployment/environments/dev/units/app.yaml:3:12: /metadata/name: the name is "apple", but the file is named "app"
             make them equal`},
		{"an empty file", "write deployment/environments/dev/units/new.yaml; ! validate", `
    INVALID  deployment/environments/dev/units/new.yaml:1:1: the document is empty`},
		{"two references in one value", `replace dev/app fromReceipt: {fromEnvironment: {pointer: /name}, fromReceipt:
			replace dev/app api_url} api_url}}; ! validate`, `
    INVALID  deployment/environments/dev/units/app.yaml:10:9: /spec/terraform/variables/api_url: exactly one reference is allowed here, not fromEnvironment and fromReceipt
             keep one of them`},
		{"a value that the Environment lacks", "replace dev/app fromReceipt: fromEnvironment: {pointer: /nam} #; ! validate", `
    INVALID  deployment/environments/dev/units/app.yaml:10:9: /spec/terraform/variables/api_url: fromEnvironment /nam can never be resolved: there is no "nam"
             there is name
             correct the pointer, or add the value to deployment/environments/dev/environment.yaml`},
		{"an unknown source of promotions", "replace dev {} {promotion: {allowedSources: [devv]}, policy: {promote: head}}; validate", `
    WARN     deployment/environments/dev/environment.yaml:4:37: /spec/promotion/allowedSources/0: there is no environment "devv" to promote from
             did you mean "dev"? correct the name, or create the environment
    NOTE     deployment/environments/dev/environment.yaml:4:8: a promotion to dev takes its files from HEAD, even if the source environment has not run them; remove spec.policy.promote, or set it to proven`},
		{"a variable of another type", "replace dev/infrastructure dev} [dev]}; ! validate", `
    INVALID  deployment/environments/dev/units/infrastructure.yaml:8:17: /spec/terraform/variables/environment: the root module in infrastructure expects a string for the variable "environment" (type string), not a list`},
		{"a misspelt producer", "replace dev/app infrastructure infrastrcture; validate", `
    WARN     app: deployment/environments/dev/units/app.yaml:10:9: /spec/terraform/variables/api_url: no document of this environment defines the Unit "infrastrcture" that it reads
             did you mean "infrastructure"?`},
		{"a misspelt source", "replace dev/app app, ap,; validate", `
    WARN     deployment/environments/dev/units/app.yaml:5:12: /spec/source/path: there is no directory "ap", and the Unit cannot be applied without it
             did you mean "app"?`},
		{"inputs that match nothing", "replace dev/app **/*.tf *.tff; validate", `
    WARN     deployment/environments/dev/units/app.yaml:5:32: /spec/source/inputs/0: "*.tff" matches no file, and the Unit cannot be applied without it
             correct the pattern, or remove it`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(tt.steps)
			if diff := cmp.Diff(strings.TrimPrefix(tt.want, "\n"), withoutVerdict(w.Output())); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
		})
	}
}

// withoutVerdict returns the output of validate without its line VALID or FAILED.
func withoutVerdict(output string) string {
	lines := slices.DeleteFunc(strings.Split(output, "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "    VALID ") || strings.HasPrefix(line, "    FAILED ")
	})
	return strings.Join(lines, "\n")
}

func TestNumbersThatLoseTheirSpelling(t *testing.T) {
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do("remove prod; unit dev/web")
	w.Write("dev/web", `kind: Terraform
metadata: {name: web}
apiVersion: unit.gitopsctr.io/v1
spec:
  source: {path: modules/web}
  terraform: {backend: {path: /state/dev/web}, observeOutputs: [],
    variables: {
           image: 1.10,
           input: +491234,
           size: [1_000, '1_000', 1000],
           disk: [1.1, "1.10", 1.0, 0, -5, v1.10, 1.10.0, 10] }}
`)
	w.Do("validate")
	const want = `    WARN     deployment/environments/dev/units/web.yaml:8:19: /spec/terraform/variables/image: plain 1.10 is read as the number 1.1
             write 1.1, or '1.10' for a string
    WARN     deployment/environments/dev/units/web.yaml:9:19: /spec/terraform/variables/input: plain +491234 is read as the number 491234
             write 491234, or '+491234' for a string
    WARN     deployment/environments/dev/units/web.yaml:10:19: /spec/terraform/variables/size/0: plain 1_000 is read as the number 1000
             write 1000, or '1_000' for a string
    VALID    3 documents across 1 environment
`
	if diff := cmp.Diff(want, w.Stderr); diff != "" {
		t.Errorf("standard error (-want +got):\n%s", diff)
	}
}
