package adopt

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// NoteDeployingJob is the note for Proposal.DeployingJobs.
const NoteDeployingJob = "seems to deploy too. Remove the steps that the new Units replace in the commit that adds them, or both will deploy"

var (
	// deployCommand matches a command line that changes infrastructure or a cluster.
	deployCommand = lazyregexp.New(`(?m)\b(?:(?:terraform|tofu|terragrunt|helmfile|argocd) (?:.* )?(?:apply|sync)|` +
		`helm3? (?:-\S+ (?:\S+ )?|secrets )*(?:upgrade|install)|(?:kubectl|oc) (?:.* )?(?:apply|replace|set image)|` +
		`kustomize edit set image|skaffold (?:run|deploy))\b.*$`)
	// deployStep matches an action, a reusable workflow or a script whose name says that it deploys.
	deployStep = lazyregexp.New(`(?i)\buses: *\S*(?:deploy|-apply).*|\b(?:run|command|script): *["']?\S*/deploy.*`)
	// harmlessWords mark a match that deploys nothing, or nothing that a Unit replaces.
	harmlessWords = lazyregexp.New(`--dry-run\s*$|--dry-run(?:=\w+)? [^|]*$|deploy-pages|pages-deploy`)
	// makeCall matches a call of make, just or task whose target suggests a deployment.
	makeCall     = lazyregexp.New(`\b(?:make|just|task) .*(?:deploy|apply|release)`)
	continuation = lazyregexp.New(` *\\\r?\n\s*`)
)

// deployingJobs returns the CI configurations that deploy without gitopsctr, themselves or through a script of the repository.
func (repo *repository) deployingJobs() []string {
	var scripts []string
	for _, file := range filter(repo.automationFiles, repo.deploys) {
		name := path.Base(file)
		if path.Ext(name) == "" { // a name such as deploy is also an ordinary word
			name = "/" + name
		}
		scripts = appendNew(scripts, name)
	}
	jobs := filter(repo.ciFiles(), func(file string) bool {
		text := repo.commandsIn(file)
		callsScript := slices.ContainsFunc(scripts, func(script string) bool { return strings.Contains(text, script) })
		callsMake := len(scripts) > 0 && makeCall.MatchString(text)
		return callsScript || callsMake || repo.deploys(file)
	})
	return slices.Compact(slices.Sorted(slices.Values(jobs)))
}

// deploys reports whether a CI configuration or a script has a command or a step that deploys.
func (repo *repository) deploys(file string) bool {
	text := repo.commandsIn(file)
	matches := deployCommand.FindAllString(text, -1)
	if !strings.Contains(text, "gitopsctr") { // a fork of the Action may have any name
		matches = append(matches, deployStep.FindAllString(text, -1)...)
	}
	return slices.ContainsFunc(matches, func(match string) bool { return !harmlessWords.MatchString(match) })
}

// commandsIn returns the text of a file without its comments, and with continued lines joined. It is "" if the file is unreadable.
func (repo *repository) commandsIn(file string) string {
	data, _ := repo.tree.ReadFile(file)
	return continuation.ReplaceAllString(comment.ReplaceAllString(string(data), ""), " ")
}
