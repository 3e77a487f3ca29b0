package adopt

import "testing"

func TestJobsThatStillDeploy(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"run: terraform -chdir=app apply -auto-approve":                          true,
		"run: helm -n shop \\\n  upgrade --install web .":                        true,
		"run: envsubst < a.yaml | kubectl -n shop apply -f -":                    true,
		"run: kubectl create cm a --dry-run=client -o yaml | kubectl apply -f -": true,
		"uses: azure/k8s-deploy@v5":                                              true,
		"uses: acme/ci/.github/workflows/deploy.yml@v1":                          true,
		"run: ./bin/ship":                                       true,
		"command: ./fetched/bin/deploy-eks":                     true,
		"run: make deploy":                                      true,
		"uses: gitopsctr/gitopsctr@v1\nrun: helm upgrade web .": true,
		"name: gitopsctr\nuses: acme/deployer@v1":               false,
		"run: terraform plan # then terraform apply":            false,
		"run: helm lint . && helm plugin install diff":          false,
		"run: kubectl apply --dry-run=server -f k8s":            false,
		"uses: actions/deploy-pages@v4":                         false,
		"name: ship\nrun: make test && ./bin/lint":              false,
	} {
		tree := treeOf(files{"app/main.tf": s3("app"), ".github/workflows/ci.yml": text, "bin/ship": "helm install web .", "bin/lint": "helm lint",
			"Makefile": "deploy:\n\tkubectl apply -k ."})
		if got := propose(t, tree, Answers{}).DeployingJobs; (len(got) == 1) != want {
			t.Errorf("%q: want %t, got %v", text, want, got)
		}
	}
}
