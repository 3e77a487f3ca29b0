package adopt

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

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

func TestJobsThatDeployToKubernetes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"run: helm upgrade --install web .":                  true,
		"run: oc apply -f k8s":                               true,
		"run: ./bin/ship":                                    true,
		"uses: azure/k8s-deploy@v5":                          true,
		"run: aws eks update-kubeconfig\nrun: ./ci/deploy":   true,
		"run: go test ./... && helm lint chart":              false,
		"run: terraform -chdir=eks apply":                    false,
		"run: ./bin/infra":                                   false,
		"uses: azure/webapps-deploy@v3":                      false,
		"uses: helm/kind-action@v1\nrun: helm install web .": false,
	} {
		tree := treeOf(files{"app/main.tf": s3("app"), ".github/workflows/ci.yml": text, "bin/ship": "helm install web .", "bin/infra": "terraform apply"})
		if got := propose(t, tree, Answers{}).KubernetesJob; got != want {
			t.Errorf("%q: want %t, got %t", text, want, got)
		}
	}
}

func TestJobThatPassesBackendSettings(t *testing.T) {
	t.Parallel()
	const job = ".github/workflows/ci.yml"
	for _, c := range []struct {
		text    string
		answers []string
		want    bool
	}{
		{"run: terraform init -backend-config=key=$KEY", nil, true},
		{"uses: dflook/terraform-apply@v1\nwith:\n  backend_config: key=a", nil, true},
		{"run: terraform init -backend-config=key=$KEY", []string{"key=a"}, false},
		{"run: terraform init # -backend-config=key=a", nil, false},
	} {
		notes := propose(t, treeOf(files{"app/main.tf": s3("app"), job: c.text}), Answers{BackendConfig: c.answers}).Notes
		if got := slices.ContainsFunc(notes, func(n scaffold.Note) bool { return n.String() == job+": "+noteJobBackend }); got != c.want {
			t.Errorf("%q with %q: want the note: %t, got %v", c.text, c.answers, c.want, notes)
		}
	}
}
