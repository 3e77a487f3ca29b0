package scaffold

import (
	"slices"
	"strings"
)

// This file decides by their names which directories init searches, and in which it only reports what it finds.

var (
	// unsearchedDirs hold the files of tools, of dependencies and of documentation.
	unsearchedDirs = strings.Fields(`node_modules vendor examples testdata .git .hg .jj .svn .terraform .terraform.d .terragrunt-stack
		.external_modules .devcontainer .idea .vscode .direnv .env .venv .tox .bundle .cargo .gradle .m2 .npm .pnpm-store .yarn
		.next .nuxt .serverless .aws-sam .worktrees`)
	// deploymentDirs are the hidden directories in which teams keep the files that they deploy.
	deploymentDirs = strings.Fields(`.k8s .kube .kubernetes .kustomize .manifests .helm .chart .charts .docker .deploy .deployment
		.deployments .gitops .infra .infrastructure .iac .tf .ops .devops`)
)

// IsSearched reports whether init looks into a directory of this name.
func IsSearched(dir string) bool {
	isCache := strings.HasPrefix(dir, ".") && strings.HasSuffix(dir, "cache")
	return !isCache && !slices.Contains(unsearchedDirs, dir)
}

// IsHidden reports whether a directory is or lies in a hidden one of unknown purpose. Init reports the roots and applications there, but
// writes their Units only on request, because a tool may have put them there.
func IsHidden(dir string) bool {
	return dir != "." && slices.ContainsFunc(strings.Split(dir, "/"), func(name string) bool {
		return strings.HasPrefix(name, ".") && IsSearched(name) && !slices.Contains(deploymentDirs, name)
	})
}
