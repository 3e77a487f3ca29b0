package adopt

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// existing returns a Unit whose document has the given spec.
func existing(t *testing.T, environment, name, spec string) []ExistingUnit {
	t.Helper()
	n, err := document.Decode("unit.yaml", []byte(spec))
	if err != nil {
		t.Fatal(err)
	}
	return []ExistingUnit{{Environment: environment, Name: name, SourcePath: n.Path("source", "path").Str(), Spec: n}}
}

func TestNoAnswerIsIgnored(t *testing.T) {
	t.Parallel()
	plain := files{"app/main.tf": s3("app") + sized}
	checkLayouts(t, map[string]layout{
		"a workspace with backend files": {
			files:   files{"app/main.tf": partial, "app/dev.tfbackend": s3Settings("a"), "app/prod.tfbackend": s3Settings("b"), "dev/dns/main.tf": s3("dns")},
			answers: Answers{Workspaces: list("{environment}"), Environments: list("dev,prod")},
			units:   list("dev/app workspace=dev backend=dev.tfbackend", "dev/dns", "prod/app workspace=prod backend=prod.tfbackend"),
			notes:   list(noteNoWorkspace),
		},
		"a workspace that no source suggests": {
			files: plain, answers: Answers{Workspaces: list("{environment}"), Environments: list("dev,prod")},
			units: list("dev/app workspace=dev", "prod/app workspace=prod"),
		},
		"a setting for a complete backend": {files: plain, answers: Answers{BackendConfig: list("bucket=c")}, units: list("production/app bucket=c")},
		"an environment without roots": {
			files: plain, answers: Answers{Environments: list("qa")}, units: list("production/app"), notes: list(noteNoSuchEnvironment),
		},
		"a default environment without roots": {
			files: files{"dev/main.tf": s3("a")}, answers: Answers{Environment: "production"}, units: list("dev/shop"), notes: list(noteNoSuchEnvironment),
		},
		"an existing Unit differs": {
			files: plain, answers: Answers{Variables: list("size=3"), Environments: list("app:qa")},
			existing: existing(t, "production", "app", `{source: {path: app}, terraform: {variables: {size: "2"}}}`),
			units:    list(`production/app size="3"`), notes: list(noteKept("environments"), noteKept("var")),
		},
		"an existing Unit has the answer": {
			files: plain, answers: Answers{Variables: list("size=2"), Workspaces: list("default")},
			existing: existing(t, "production", "app", `{source: {path: app}, terraform: {variables: {size: "2", other: 1}}}`),
			units:    list(`production/app size="2"`),
		},
	})
}

func TestNarrowerAnswerWins(t *testing.T) {
	t.Parallel()
	two := files{"x/app/main.tf": partial + sized, "x/db/main.tf": partial + sized, "large.in": "size = 9", "state.in": s3Settings("own")}
	state := list("bucket=b", "key={dir}")
	checkLayouts(t, map[string]layout{
		"whatever the order": {
			files: two,
			answers: Answers{Environments: list("x/db:qa", "x:dev"), Workspaces: list("x/app:narrow", "x/*:pattern", "broad"),
				Variables: list("x@qa:size=3", "x:size=2", "size=1"), BackendConfig: append(list("x/db:bucket=c"), state...)},
			units: list(`dev/x-app workspace=narrow bucket=b key=app size="2"`, `qa/x-db workspace=pattern bucket=c key=db size="3"`),
		},
		"no file cancels a general one": {
			files: two, answers: Answers{VarFiles: list("x/db:", "../../large.in"), BackendConfig: state},
			units: list("production/x-app bucket=b key=app vars=../../large.in", "production/x-db bucket=b key=db"),
		},
		"a file wins over a general value": {
			files:   two,
			answers: Answers{VarFiles: list("x/db:../../large.in"), Variables: list("size=1"), BackendConfig: append(list("x/db:../../state.in"), state...)},
			units:   list(`production/x-app bucket=b key=app size="1"`, "production/x-db backend=../../state.in vars=../../large.in"),
		},
	})
}
