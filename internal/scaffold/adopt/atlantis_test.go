package adopt

import "testing"

func TestAtlantis(t *testing.T) {
	t.Parallel()
	checkLayouts(t, map[string]layout{
		"workspaces, order and version": {
			files: files{"app/main.tf": s3("app") + sized + workspaced, "app/env/qa.tfvars": "size = 2", "net/main.tf": s3("net") + workspaced,
				"atlantis.yaml": `projects:
- {dir: ./app, workspace: qa}
- {dir: app}
- {dir: app, name: again, depends_on: [network]}
- {dir: net, name: network, terraform_version: v1.9.0}
- {dir: gone, workspace: qa}`},
			units: list("production/app after=net", "production/net terraform=1.9.0", "qa/app workspace=qa vars=env/qa.tfvars"),
		},
		"arguments of a workflow": {
			files: files{"app/main.tf": partial + sized, "app/large.tfvars": "size = 2",
				"atlantis.yaml": `projects: [{dir: app, name: app-qa, workflow: w}]
workflows:
  w:
    plan:
      steps:
      - init: {extra_args: [-backend-config=bucket=b, "-backend-config 'key=k'"]}
      - plan: {extra_args: [-var-file, large.tfvars, -var, size=3]}
      - show`},
			units: list(`qa/app bucket=b key=k vars=large.tfvars size="3"`),
		},
	})
}
