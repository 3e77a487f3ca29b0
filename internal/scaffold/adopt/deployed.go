package adopt

import (
	"path"
	"slices"
	"strings"
)

// A repository with CI configuration has probably deployed its roots already, and its jobs can select a state or set a variable in
// ways that init cannot read. A new Unit might then differ from the live deployment. Such Units get spec.existing, which blocks their
// first deployment if its plan has changes that nobody reviewed.

var (
	// jobPatterns match the configuration files of CI systems, from the top of the repository.
	jobPatterns = strings.Fields(`.github/workflows/* .github/actions/*/* .gitea/workflows/* .forgejo/workflows/* .gitlab-ci.y*ml
		.gitlab/ci/* .circleci/* .buildkite/* .azure-pipelines.y*ml .azure-pipelines/* .azuredevops/*.y*ml .pipelines/* .travis.yml .drone.*
		.woodpecker.y*ml .woodpecker/* .semaphore/* .teamcity/* .harness/* .tekton/* .cirrus.yml .appveyor.yml appveyor.yml
		codefresh.y*ml bamboo-specs/*`)
	// servicePatterns match the configuration files of Atlantis and other services that run Terraform.
	servicePatterns = strings.Fields("atlantis.y*ml .atlantis.y*ml digger.y*ml env0.y*ml .spacelift/* .terrateam/*")
)

// isPipeline reports whether a file is a CI configuration that may be in any directory.
func isPipeline(file string) bool {
	name := path.Base(file)
	extension := path.Ext(file)
	if extension != ".yml" && extension != ".yaml" {
		return strings.HasPrefix(name, "Jenkinsfile") || extension == ".jenkinsfile"
	}
	return strings.Contains(file, "pipeline") || strings.Contains(name, "buildspec") || strings.Contains(name, "cloudbuild")
}

// ciFiles returns the CI and Atlantis configurations.
func (repo *repository) ciFiles() []string {
	return slices.Concat(filter(repo.automationFiles, isPipeline), repo.glob(jobPatterns), repo.glob(servicePatterns))
}

// runsOnlyGitopsctr reports whether a CI configuration mentions gitopsctr, and neither calls Terraform nor deploys in another way.
func (repo *repository) runsOnlyGitopsctr(file string) bool {
	text := repo.commandsIn(file)
	return strings.Contains(text, "gitopsctr") && !calledTool.MatchString(text) && !repo.deploys(file)
}

// markDeployed marks the new instances that another program may have deployed.
func (a *adoption) markDeployed() error {
	added := filter(a.instances, func(in *instance) bool { return in.existing == nil })
	if len(added) == 0 || !a.hadAutomation() {
		return nil
	}
	predates, err := a.predatesAdoption()
	if err != nil {
		return err
	}
	for _, in := range added {
		in.deployed = predates(in)
	}
	return nil
}

// hadAutomation reports whether the repository has a CI configuration for other programs, or had one when a Unit was written.
func (a *adoption) hadAutomation() bool {
	return a.HasMarkedUnit || slices.ContainsFunc(a.ciFiles(), func(file string) bool { return !a.runsOnlyGitopsctr(file) })
}

// predatesAdoption returns a function that reports whether an instance was already in the repository when the first Unit was
// committed. Only such an instance can have been deployed by another program. An instance that the first init skipped still counts,
// however late the user answers its questions. A root that was added since does not count, and neither does a new environment whose
// var files or backend files were added since.
func (a *adoption) predatesAdoption() (func(*instance) bool, error) {
	all := func(*instance) bool { return true }
	if a.AtAdoption == nil {
		return all, nil
	}
	tree, err := a.AtAdoption()
	if tree == nil || err != nil {
		return all, err
	}
	then := newRootFinder(tree, nil, nil)
	if err := then.findRoots(); err != nil {
		return nil, err
	}
	homes := map[string]bool{}
	for _, r := range then.roots {
		homes[r.home] = true
	}
	isNew := func(file string) bool { return !then.exists(file) }
	return func(in *instance) bool {
		rootHasUnit := slices.ContainsFunc(a.instancesAt(in.home), func(other *instance) bool { return other.existing != nil })
		isNewEnvironment := rootHasUnit && slices.ContainsFunc(slices.Concat(in.varFiles, in.backendFiles), isNew)
		return homes[in.home] && !isNewEnvironment
	}, nil
}
