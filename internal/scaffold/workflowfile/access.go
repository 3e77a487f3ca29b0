package workflowfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A cloud is a provider that accepts the OIDC token of a job.
type cloud struct {
	name string
	// signs is a pattern that matches the documents and Terraform files of Units that use the cloud.
	signs *regexp.Regexp
	// variables configure the login, which is skipped until the first is set.
	variables []string
	// action is the login Action. inputs are its inputs, in the order of the variables that they receive.
	action string
	inputs []string
	// duration is the YAML entry of the input that sets how long the login lasts, or "".
	duration string
	// host reports that the login is stored in the runner's home directory.
	host bool
}

var clouds = []*cloud{
	{name: "AWS", signs: regexp.MustCompile(`amazonaws\.(com|eu)|\.dkr-ecr|[/"]aws["_ ]|backend[ =]*"s3"|CloudFront`),
		action:    "aws-actions/configure-aws-credentials@v6",
		variables: []string{"AWS_ROLE", "AWS_REGION"}, inputs: []string{"role-to-assume", "aws-region"},
		duration: "role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}"},
	{name: "Google Cloud", signs: regexp.MustCompile(`\.pkg\.dev|[/"]google["_]|backend[ =]*"gcs"|gcloud`), action: "google-github-actions/auth@v3",
		variables: []string{"GCP_PROVIDER", "GCP_SERVICE_ACCOUNT"}, inputs: []string{"workload_identity_provider", "service_account"}},
	azure,
}

var azure = &cloud{name: "Azure", signs: regexp.MustCompile(`azurecr\.io|[/"](azurerm|azuread|azapi)["_]|"az |kubelogin`), action: "azure/login@v3", host: true,
	variables: []string{"AZURE_CLIENT_ID", "AZURE_TENANT_ID", "AZURE_SUBSCRIPTION_ID"}, inputs: []string{"client-id", "tenant-id", "subscription-id"}}

// login returns the cloud's step, which runs only if the conditions hold.
func (c *cloud) login(conditions []string) setupStep {
	step := setupStep{Name: "Log in to " + c.name, Uses: c.action,
		If: strings.Join(slices.Concat(conditions, []string{"vars." + c.variables[0]}), " && ")}
	for i, input := range c.inputs {
		step.With = append(step.With, fmt.Sprintf("%s: ${{ vars.%s }}", input, c.variables[i]))
	}
	if c.duration != "" {
		step.With = append(step.With, c.duration)
	}
	return step
}

// forgeRegistry matches the container registries of github.com and Enterprise Server.
var forgeRegistry = regexp.MustCompile(`["/](ghcr\.io|containers\.[\w.-]+)/`)

// accessOf returns the clouds, packages and downloads that a Unit with its source in dir uses.
func accessOf(tree fs.FS, dir string, u *resource.AuthoredUnit) (n Needs) {
	text := u.Kind + string(document.CanonicalJSON(u.Spec))
	if publish := u.Spec.Get("publish"); publish != nil && forgeRegistry.Match(document.CanonicalJSON(publish)) {
		n.Packages = "write"
	} else if forgeRegistry.MatchString(text) {
		n.Packages = "read"
	}
	n.Logins = registryLogins(u)
	n.Downloads = u.Spec.Has("terraform") || strings.Contains(text, `"fromSops"`)
	if u.Spec.Has("terraform") {
		text += terraformText(tree, dir)
	}
	for _, c := range clouds {
		if c.signs.MatchString(text) {
			n.Clouds = append(n.Clouds, c)
			n.Host = n.Host || c.host
		}
	}
	return n
}

// registryLogins describes the logins that a Unit needs to publish. The job's token and a credential provider need none.
func registryLogins(u *resource.AuthoredUnit) (logins []string) {
	publish := u.Spec.Get("publish")
	if !publish.Get("credentialProvider").IsNull() {
		return nil
	}
	repositories := []*document.Node{publish.Get("repository")}
	for _, target := range publish.Get("targets").Fields() {
		repositories = append(repositories, target.Value.Get("repository"))
	}
	for _, repository := range repositories {
		if repository.IsNull() || forgeRegistry.Match(document.CanonicalJSON(repository)) {
			continue
		}
		host, _, _ := strings.Cut(repository.Str(), "/")
		logins = append(logins, "a docker login to "+cmp.Or(host, "the registry of "+u.Name))
	}
	return logins
}

// terraformText returns the joined text of the Terraform files in dir, and of the .hcl files in dir and its parents, which
// Terragrunt may include.
func terraformText(tree fs.FS, dir string) string {
	var text strings.Builder
	for at := dir; fs.ValidPath(at); at = path.Join(at, "..") {
		entries, _ := fs.ReadDir(tree, at) // validation reports a missing directory
		for _, entry := range entries {
			ext := path.Ext(entry.Name())
			isModuleFile := at == dir && (ext == ".tf" || ext == ".tofu")
			if isModuleFile || ext == ".hcl" {
				data, _ := fs.ReadFile(tree, path.Join(at, entry.Name())) // an unreadable file fails the plan
				text.Write(data)
			}
		}
	}
	return text.String()
}

// Setup returns the settings and steps that the team must add, one per line.
func (w Workflow) Setup() []string { return append(w.forgeSetup(), w.loginSetup()...) }

// loginSetup lists the logins for which the workflow has no generated step.
func (w Workflow) loginSetup() (lines []string) {
	for _, name := range w.environments() {
		if logins := slices.Compact(slices.Sorted(slices.Values(w.Needs[name].Logins))); len(logins) > 0 {
			lines = append(lines, fmt.Sprintf("the jobs that plan and deploy %s need steps for %s", name, wording.All(logins)))
		}
	}
	if w.needs(w.environments()...).Kubeconfig {
		lines = append(lines, "if a kubeconfig names a credential plugin, such as gke-gcloud-auth-plugin for GKE or kubelogin for AKS, "+
			"install that too; see docs/guides/cloud-login.md#credential-plugins")
	}
	if len(lines) > 0 && !w.data().Host() {
		lines = append(lines, "the Action's container sees a docker login only if that step sets DOCKER_CONFIG to a directory that it reads; "+
			"see docs/reference/drivers/ociimages.md#credentials")
	}
	return lines
}

// forgeSetup lists the settings of the forge.
func (w Workflow) forgeSetup() (lines []string) {
	if w.Gitea {
		return []string{"this forge has no environments: add the secrets that the file names to the repository, where every branch can " +
			"read them, and give each environment's Units their own secret names"}
	}
	lines = []string{"create these GitHub environments before the first push; GitHub would create them unprotected, and any branch could use them"}
	for _, name := range w.environments() {
		needs := w.Needs[name]
		settings := ""
		for _, variable := range slices.Compact(slices.Sorted(slices.Values(needs.Secrets))) {
			settings += "; secret " + secretName(variable)
		}
		for _, c := range clouds {
			if slices.Contains(needs.Clouds, c) {
				settings += "; variables " + strings.Join(c.variables, ", ")
			}
		}
		lines = append(lines, fmt.Sprintf("%s%s: only the branch %s, approvers if wanted, credentials that deploy%s", w.Prefix, name, w.Branch, settings),
			fmt.Sprintf("%s%s-plan: any branch, no approvers, read-only credentials%s", w.Prefix, name, settings))
	}
	return append(lines, "let each cloud role trust one OIDC subject: repo:OWNER/REPO:environment:NAME, or repo:OWNER@ID/REPO@ID:environment:NAME",
		"in a private repository, environments need GitHub Pro, Team or Enterprise, and approvers need Enterprise")
}
