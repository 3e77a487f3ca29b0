package adopt

import "testing"

func TestWorkspacesOfJobs(t *testing.T) {
	t.Parallel()
	with := func(file, text string) files {
		return files{"dev/app/main.tf": s3("app"), "dev/db/main.tf": s3("db"), file: text}
	}
	const selects = "apply:\n\t$(TF) workspace select -or-create $(REGION)\n"
	asked := list(askJobWorkspace)
	both := list("dev/app", "dev/db")
	checkLayouts(t, map[string]layout{
		"a Makefile of one root":  {files: with("dev/db/Makefile", selects), units: list("dev/app"), notes: asked},
		"a Makefile of all roots": {files: with("make/terraform.mk", selects), notes: asked},
		"a script that names a root": {
			files: with("bin/release", "cd dev/db && tofu workspace new europe"), units: list("dev/app"), notes: asked,
		},
		"a variable of a workflow": {files: with(".github/workflows/apply.yml", "env:\n  TF_WORKSPACE: europe\n"), notes: asked},
		"the default workspace":    {files: with("deploy.sh", "terraform workspace select default\nexport TF_WORKSPACE=\"default\""), units: both},
		"a comment":                {files: with("deploy.sh", "# terraform workspace select europe"), units: both},
		"other workspaces":         {files: with("deploy.sh", "yarn workspace news build\nterraform workspace list"), units: both},
		"an answer reaches only that root": {
			files: with("dev/db/Makefile", selects), answers: Answers{Workspaces: list("europe")}, units: list("dev/app", "dev/db workspace=europe"),
			notes: list(noteNoWorkspace),
		},
		"the answer default": {files: with("dev/db/Makefile", selects), answers: Answers{Workspaces: list("dev/db:default")}, units: both},
		"a root that has a Unit": {
			files: with("dev/db/Makefile", selects), existing: existing(t, "dev", "db", "{source: {path: dev/db}}"), units: both,
		},
	})
}
