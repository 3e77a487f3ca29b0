package adopt

import (
	"maps"
	"slices"
	"testing"
)

func TestConversionReportsLosses(t *testing.T) {
	t.Parallel()
	const (
		noteRendered = "these files contain secrets in plain text. Delete them before you commit"
		unit         = "production/app bucket=b key=k"
	)
	with := func(rendered string, more files) files {
		all := files{"modules/m/main.tf": partial + sized, "app/terragrunt.hcl": `terraform { source = "../modules/m" }`, "app/README.md": "",
			"app/" + renderedFile: `{"terraform": {"source": "../modules/m"}, ` + rendered +
				`"remote_state": {"backend": "s3", "config": {"bucket": "b", "key": "k"}}}`}
		maps.Copy(all, more)
		return all
	}
	const input = `"inputs": {"size": 2}, `
	byStage := files{"app/terragrunt.hcl": `terraform { source = "../modules/m" }` + "\n" + stateAt(`${get_env("STAGE", "dev")}`)}
	otherState := "{source: {path: modules/m}, terraform: {backend: {bucket: b, key: dev}}}"
	layouts := map[string]layout{
		"a var file overrides an input": {
			files: with(input, files{"app/terraform.tfvars": "size = 3"}), units: list(unit + " vars=../../app/terraform.tfvars"),
		},
		"so does one of the module": {files: with(input, files{"modules/m/a.auto.tfvars": "size = 3"}), units: list(unit)},
		"a Terraform file":          {files: with("", files{"app/database.tf": ""}), notes: list(askCopiedFile)},
		"a file replaces another":   {files: with("", files{"app/a.json": "1", "modules/m/a.json": "2"}), notes: list(askCopiedFile)},
		"an equal copy":             {files: with("", files{"app/a.tf": "# a", "modules/m/a.tf": "# a"}), units: list(unit)},
		"a lock file":               {files: with("", files{"app/" + lockFile: ""}), units: list(unit), notes: list(noteCopiedFile)},
		"a role":                    {files: with(`"iam_role": "arn", `, nil), units: list(unit), notes: list(noteDroppedSetting)},
		"settings with zero values": {files: with(`"iam_role": "", "prevent_destroy": false, "errors": {"retry": []}, `, nil), units: list(unit)},
		"a generated file is another": {
			files: with(`"generate": {"p": {"path": "p.tf", "contents": "# new"}}, `, files{"modules/m/p.tf": "# old"}),
			units: list(unit), notes: list(noteReplacedFile),
		},
		"a data file": {
			files: with(input, files{"a.yaml": "size: 2", "app/terragrunt.hcl": "terraform { source = \"../modules/m\" }\ninputs = yamldecode(file(\"../a.yaml\"))"}),
			units: list(unit + ` size="2"`), notes: list(noteFrozenSource),
		},
		"rendered for another environment": {
			files: with("", byStage), answers: Answers{Environment: "production"}, existing: existing(t, "dev", "app", otherState),
			units: list(unit), notes: list(noteFrozenSource),
		},
		"rendered with another state": {
			files: with("", byStage), existing: existing(t, "production", "app", otherState), units: list(unit), notes: list(noteOtherState),
		},
	}
	for name, l := range layouts {
		l.notes = slices.Insert(l.notes, 0, noteRendered)
		layouts[name] = l
	}
	checkLayouts(t, layouts)
}
