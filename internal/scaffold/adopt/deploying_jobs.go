package adopt

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// The notes on jobs that deploy without gitopsctr: for new Units that a workflow deploys, for new Units without one, and for a new workflow.
const (
	NoteDeployingJob = "seems to deploy too. Remove the steps that the new Units replace in the commit that adds them, or both will deploy"
	NoteJobInTrial   = "seems to deploy. Keep it while gitopsctr only plans. Remove the steps that the new Units replace at the switch, " +
		"when a job starts to deploy them"
	NoteJobAtSwitch = "seems to deploy too. Remove the steps that the Units replace in the commit that adds this workflow, or both will deploy"
)

var (
	// deployCommand matches a command line that changes infrastructure or a cluster.
	deployCommand = regexp.MustCompile(`(?m)\b(?:(?:terraform|tofu|terragrunt|helmfile|argocd) (?:.* )?(?:apply|sync)|` +
		`helm3? (?:-\S+ (?:\S+ )?|secrets )*(?:upgrade|install)|(?:kubectl|oc) (?:.* )?(?:apply|replace|set image)|` +
		`kustomize edit set image|skaffold (?:run|deploy))\b.*$`)
	// deployStep matches an action, a reusable workflow or a script whose name says that it deploys.
	deployStep = regexp.MustCompile(`(?i)\buses: *\S*(?:deploy|-apply).*|\b(?:run|command|script): *["']?\S*/deploy.*`)
	// harmlessWords mark a match that deploys nothing, or nothing that a Unit replaces.
	harmlessWords = regexp.MustCompile(`--dry-run\s*$|--dry-run(?:=\w+)? [^|]*$|deploy-pages|pages-deploy`)
	// makeCall matches a call of make, just or task whose target suggests a deployment.
	makeCall = regexp.MustCompile(`\b(?:make|just|task) .*(?:deploy|apply|release)`)
	// kubernetesWord matches the name of Kubernetes, or of one of its tools or services.
	kubernetesWord = regexp.MustCompile(`(?i)kube|k8s|helm|kustomize|argocd|skaffold|openshift|\b(?:oc|eks|gke|aks)\b`)
	// testCluster matches the start of a cluster that lives only as long as its job.
	testCluster  = regexp.MustCompile(`kind-action|setup-kind|\bkind create cluster|minikube|\bk3d\b`)
	continuation = regexp.MustCompile(` *\\\r?\n\s*`)
)

// DeployingJobs returns Proposal.DeployingJobs without making a proposal.
func DeployingJobs(tree config.Tree) ([]string, error) {
	finder := newRootFinder(tree, nil, nil)
	if err := finder.findRoots(); err != nil { // it also finds the scripts
		return nil, err
	}
	return finder.deployingJobs(finder.deploys), nil
}

// deployingJobs returns the CI configurations that deploy without gitopsctr, themselves or through a script of the repository. deploys
// judges one such file.
func (repo *repository) deployingJobs(deploys func(file string) bool) []string {
	var scripts []string
	for _, file := range filter(repo.automationFiles, deploys) {
		name := path.Base(file)
		if path.Ext(name) == "" { // a name such as deploy is also an ordinary word
			name = "/" + name
		}
		scripts = lists.AppendNew(scripts, name)
	}
	jobs := filter(repo.ciFiles(), func(file string) bool {
		text := repo.commandsIn(file)
		callsScript := slices.ContainsFunc(scripts, func(script string) bool { return strings.Contains(text, script) })
		callsMake := len(scripts) > 0 && makeCall.MatchString(text)
		return callsScript || callsMake || deploys(file)
	})
	return slices.Compact(slices.Sorted(slices.Values(jobs)))
}

// deploys reports whether a CI configuration or a script has a command or a step that deploys.
func (repo *repository) deploys(file string) bool {
	commands, steps := deploymentsIn(repo.commandsIn(file))
	return len(commands)+len(steps) > 0
}

// deploysToKubernetes is deploys for a cluster. The name of a step does not say where it deploys, so the rest of the file has to.
func (repo *repository) deploysToKubernetes(file string) bool {
	text := repo.commandsIn(file)
	commands, steps := deploymentsIn(text)
	byCommand := slices.ContainsFunc(commands, func(command string) bool {
		program, _, _ := strings.Cut(command, " ")
		return kubernetesWord.MatchString(program)
	})
	return byCommand || (len(steps) > 0 && kubernetesWord.MatchString(text))
}

// hasKubernetesJob reports whether a CI configuration seems to deploy to a cluster, other than one that it starts for its tests.
func (repo *repository) hasKubernetesJob() bool {
	return slices.ContainsFunc(repo.deployingJobs(repo.deploysToKubernetes), func(job string) bool {
		return !testCluster.MatchString(repo.commandsIn(job))
	})
}

// deploymentsIn returns the commands and the steps of a text that deploy.
func deploymentsIn(text string) (commands, steps []string) {
	if !strings.Contains(text, "gitopsctr") { // a fork of the Action may have any name
		steps = slices.DeleteFunc(deployStep.FindAllString(text, -1), harmlessWords.MatchString)
	}
	return slices.DeleteFunc(deployCommand.FindAllString(text, -1), harmlessWords.MatchString), steps
}

// commandsIn returns the text of a file without its comments, and with continued lines joined. It is "" if the file is unreadable.
func (repo *repository) commandsIn(file string) string {
	data, _ := repo.tree.ReadFile(file)
	return continuation.ReplaceAllString(comment.ReplaceAllString(string(data), ""), " ")
}
